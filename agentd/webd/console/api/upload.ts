// SPDX-License-Identifier: Apache-2.0
// Uploads a file in pieces. It goes on after a lost connection, and after a reload if the same file is chosen again.
import { pause } from "../logic/time";
import { asProblem, Problem, send } from "./client";
import { request, type Result } from "./routes";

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

async function find(name: string): Promise<Result<"upload_list">[number] | undefined> {
  return (await send(request("upload_list"))).find((one) => one.name === name);
}

/** Name and size do not tell two disk images apart. So only an incomplete upload that this browser began with this file goes on. */
async function resumeAt(file: File, name: string): Promise<number> {
  const there = await find(name);
  const isOurs = localStorage.getItem(`upload ${name}`) === `${file.name} ${file.lastModified}`;
  return isOurs && there?.size === file.size && !there.complete ? there.received : 0;
}

/**
 * Returns how many bytes the host has then. When a connection breaks, the browser may repeat the piece by itself. The host refuses it if
 * it has a part of it, which counts as a lost connection. An offset outside the piece is another sender's.
 */
async function sendPiece(file: File, name: string, at: number, signal: AbortSignal): Promise<number> {
  const bytes = file.slice(at, at + PIECE_BYTES);
  const headers = { "Content-Range": `bytes ${at}-${at + bytes.size - 1}/${file.size}` };
  try {
    return (await send(request("upload_write", { name }), { bytes, signal, headers })).received;
  } catch (error) {
    const there = at && asProblem(error).status === 409 ? await find(name) : undefined;
    const isBroken = there?.size === file.size && there.received >= at && there.received <= at + bytes.size;
    throw isBroken ? new Problem(0, asProblem(error).message) : error;
  }
}

async function sendRest(file: File, name: string, signal: AbortSignal, progress: (bytes: number) => void): Promise<void> {
  let at = await resumeAt(file, name);
  if (!at) localStorage.removeItem(`upload ${name}`);
  while (at < file.size) {
    at = await sendPiece(file, name, at, signal);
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
