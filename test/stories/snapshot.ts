/** @module Reads the files of a lab host from the controller, without using any code of the product. */
import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";

/** The mode, owner, group and content of each path. */
export type Snapshot = ReadonlyMap<string, string>;

/** Takes a snapshot of `directory` and its contents in the host file system that is mounted at `root`. */
export function takeSnapshot(root: string, directory: string): Snapshot {
  const names = readdirSync(join(root, directory), { recursive: true, encoding: "utf8" });
  return new Map(
    names.map((name) => {
      const file = join(root, directory, name);
      const status = lstatSync(file);
      const link = status.isSymbolicLink() ? readlinkSync(file) : "";
      const content = status.isFile() ? readFileSync(file, "latin1") : link;
      return [join(directory, name), `${status.mode.toString(8)} ${status.uid}:${status.gid} ${content}`];
    }),
  );
}

/** Returns the paths that differ between two snapshots. */
export const listChangedPaths = (before: Snapshot, after: Snapshot): readonly string[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter((path) => before.get(path) !== after.get(path));
