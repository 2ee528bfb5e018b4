/**
 * @module The only module that starts programs on this machine. `-no-exec`, and commands that must run nothing, disable it, so
 * that an untrusted configuration cannot start proxy commands, transports or engines.
 */
import { spawn, spawnSync } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { join } from "node:path";
import { PlainError } from "../../diagnostics/defect.ts";

let isClosed = false;

/** From now on this process starts no program. */
export function startNoPrograms(): void {
  isClosed = true;
}

/** Whether programs may be started: asked by whoever can say better what was refused. */
export const mayStartPrograms = (): boolean => !isClosed;

/** Thrown instead of starting a program. */
class ProgramRefused extends PlainError {
  override readonly name = "ProgramRefused";

  constructor(program: string) {
    super(`cannot start ${program} because running programs on this machine is disabled`);
  }
}

function open(program: string): void {
  if (isClosed) throw new ProgramRefused(program);
}

/** Like Node's `spawn`. @throws ProgramRefused */
export const startProgram = ((program: string, ...rest: []) => {
  open(program);
  return spawn(program, ...rest);
}) as typeof spawn;

/**
 * Like Node's `spawn`, also in commands that start nothing else: `validate` needs a plug-in's schema. Plug-ins have a permission
 * of their own (`src/plugins/permission.ts`).
 */
export const startPermittedPlugin = spawn;

/** Like Node's `spawnSync`. @throws ProgramRefused */
export const askProgram = ((program: string, ...rest: []) => {
  open(program);
  return spawnSync(program, ...rest);
}) as typeof spawnSync;

/**
 * Whether a program could not be started because it is nowhere. A directory on the PATH that may not be read makes that
 * "permission denied": who became an ordinary user from root has root's.
 */
export function isNowhere(program: string, { code }: NodeJS.ErrnoException): boolean {
  if (code === "ENOENT") return true;
  if (code !== "EACCES" || program.includes("/")) return false;
  return !(process.env.PATH ?? "").split(":").some((directory) => isThere(join(directory || ".", program)));
}

/** Also one that may not be run. */
function isThere(path: string): boolean {
  try {
    accessSync(path, constants.F_OK);
    return true;
  } catch {
    return false;
  }
}
