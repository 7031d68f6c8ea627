// SPDX-License-Identifier: Apache-2.0
// Uploads a file in pieces. It goes on after a lost connection, and after a reload if the same file is chosen again.
import { pause } from "../logic/time";
import { asProblem, send } from "./client";
import { request } from "./routes";

const PIECE_BYTES = 8 << 20;
const NAME_MAX = 63;
const RETRY_MS = 2000;
const RETRIES = 30;

export function uploadName(file: { name: string }): string {
  return file.name
    .replace(/[^\w.-]+/g, "_")
    .slice(-NAME_MAX)
    .replace(/^[._-]*/, (signs) => signs && `file${signs}`)
    .slice(0, NAME_MAX);
}

/** Name and size do not tell two disk images apart. So only an incomplete upload that this browser began with this file goes on. */
async function resumeAt(file: File, name: string): Promise<number> {
  const there = (await send(request("upload_list"))).find((one) => one.name === name);
  const isOurs = localStorage.getItem(`upload ${name}`) === `${file.name} ${file.lastModified}`;
  return isOurs && there?.size === file.size && !there.complete ? there.received : 0;
}

async function sendRest(file: File, name: string, signal: AbortSignal, progress: (bytes: number) => void): Promise<void> {
  let at = await resumeAt(file, name);
  if (!at) localStorage.removeItem(`upload ${name}`);
  while (at < file.size) {
    const bytes = file.slice(at, at + PIECE_BYTES);
    const headers = { "Content-Range": `bytes ${at}-${at + bytes.size - 1}/${file.size}` };
    at = (await send(request("upload_write", { name }), { bytes, signal, headers })).received;
    localStorage.setItem(`upload ${name}`, `${file.name} ${file.lastModified}`);
    progress(at);
  }
  localStorage.removeItem(`upload ${name}`);
}

export async function upload(file: File, signal: AbortSignal, progress: (bytes: number) => void): Promise<void> {
  if (!file.size) throw new Error(`${file.name} is empty.`);
  for (let failures = 0; ; failures++) {
    try {
      return await sendRest(file, uploadName(file), signal, (bytes) => {
        failures = 0;
        progress(bytes);
      });
    } catch (error) {
      // After a failure the host may still wait for the broken piece, and refuses another with 409.
      const mayPass = asProblem(error).isUncertain || (failures > 0 && [409, 503].includes(asProblem(error).status));
      if (signal.aborted || !mayPass || failures === RETRIES) throw error;
      await pause(RETRY_MS);
    }
  }
}
