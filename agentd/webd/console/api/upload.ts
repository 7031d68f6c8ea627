// SPDX-License-Identifier: Apache-2.0
// Uploads a file in pieces. It goes on after a lost connection, and after a reload if the same file is chosen again.
import { pause } from "../logic/time";
import { asProblem, Problem, send } from "./client";
import { request } from "./routes";

const PIECE_BYTES = 8 << 20;
const ID_MAX = 2 ** 32 - 1;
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

/** A file on its way. The host refuses a piece unless its ID is that of the first. */
interface Transfer {
  file: File;
  name: string;
  id: number;
}

/** Name and size do not tell two disk images apart. So only a file that this browser has begun gets its earlier ID. */
function transferOf(file: File): Transfer {
  const name = uploadName(file);
  const mark = `${file.name} ${file.size} ${file.lastModified}`;
  const [, begun, begunMark] = /^(\d+) (.*)$/s.exec(localStorage.getItem(`upload ${name}`) ?? "") ?? [];
  const id = begunMark === mark ? Number(begun) : 1 + Math.floor(Math.random() * ID_MAX);
  localStorage.setItem(`upload ${name}`, `${id} ${mark}`);
  return { file, name, id };
}

/** How many of our bytes the host has; 0 also for a complete upload, which has no ID. */
async function received({ name, id }: Transfer): Promise<number> {
  return (await send(request("upload_list"))).find((one) => one.name === name && one.id === id)?.received ?? 0;
}

/**
 * Returns how many bytes the host has then. When a connection breaks, the browser may repeat the piece by itself. The host refuses it if
 * it has a part of it, which counts as a lost connection.
 */
async function sendPiece(transfer: Transfer, at: number, signal: AbortSignal): Promise<number> {
  const { file, name, id } = transfer;
  const bytes = file.slice(at, at + PIECE_BYTES);
  const headers = { "Content-Range": `bytes ${at}-${at + bytes.size - 1}/${file.size}` };
  try {
    return (await send(request("upload_write", { name, id }), { bytes, signal, headers })).received;
  } catch (error) {
    const isBroken = at > 0 && asProblem(error).status === 409 && (await received(transfer)) >= at;
    throw isBroken ? new Problem(0, asProblem(error).message) : error;
  }
}

async function sendRest(transfer: Transfer, signal: AbortSignal, progress: (bytes: number) => void): Promise<void> {
  for (let at = await received(transfer); at < transfer.file.size;) {
    at = await sendPiece(transfer, at, signal);
    progress(at);
  }
  localStorage.removeItem(`upload ${transfer.name}`);
}

export async function upload(file: File, signal: AbortSignal, progress: (bytes: number) => void): Promise<void> {
  if (!file.size) throw new Error(`${file.name} is empty.`);
  const transfer = transferOf(file);
  for (let failures = 0; ; failures++) {
    try {
      return await sendRest(transfer, signal, (bytes) => {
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
