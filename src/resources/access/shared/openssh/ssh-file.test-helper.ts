/** @module Builds the facts of OpenSSH files, for the tests of the kinds that edit those files. */
import type { Operation } from "../../../framework/operation.ts";
import { splitLines } from "../../../framework/text/lines.ts";
import { textFile } from "../../../framework/text/testing/files.ts";
import type { OpensshFileFacts } from "./ssh-file.ts";

/** Returns a well-formed Ed25519 public key whose data repeats the given letter. */
export const testKey = (letter: string): string =>
  `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`;

/** Returns the facts about an existing file. */
export const sshFile = (path: string, text: string): OpensshFileFacts => ({
  ...textFile(text),
  path,
  lines: splitLines(Buffer.from(text)),
});

/** Returns the written text, the error code or the type of each operation. */
export const summarize = (operations: readonly Operation[]): readonly string[] =>
  operations.map((operation) => {
    switch (operation.do) {
      case "put":
        return String(operation.content);
      case "refuse":
        return operation.code;
      default:
        return operation.do;
    }
  });
