/** @module Runs one query of a survey. */
import { raw, type Script } from "../../host/shell/script.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { ResponseError } from "../../resources/framework/fact-query.ts";
import {
  buildSectionsScript,
  parseSections,
  type Sections,
} from "../../resources/framework/query-output-sections.ts";

const maxResponseBytes = 128 * 1024 * 1024;
const timeoutSeconds = 600;

/** Sends a read-only script that prints sections, and passes them to `parse`. */
export type QueryRunner = <T>(
  purpose: string,
  parts: readonly Script[],
  parse: (sections: Sections) => T,
) => Promise<T>;

/**
 * Returns a function that runs each query on its own channel. Responses contain secrets, and are never logged.
 * The function rejects with a `HostError` if a request fails, or if its response is incomplete or too large.
 *
 * @param narrowingAdvice the next step if a response is too large or takes too long
 */
export const createQueryRunner =
  (session: ReadOnlySession, host: string, narrowingAdvice: string): QueryRunner =>
  async (purpose, parts, parse) => {
    const chunks: Buffer[] = [];
    let size = 0;
    await session
      .run({
        // The queries try files and programs that only some hosts have.
        script: buildSectionsScript(raw("exec 2>/dev/null"), ...parts).text,
        isBuiltIn: true,
        timeout: timeoutSeconds,
        written: { purpose: "survey", text: purpose },
        consumeStdout(chunk) {
          size += chunk.length;
          if (size > maxResponseBytes)
            throw new HostError("too_much", host, `The survey of ${host} is too large`, narrowingAdvice);
          chunks.push(chunk);
        },
      })
      .catch((error: unknown) => {
        if (!(error instanceof HostError) || error.code !== "timeout") throw error;
        throw new HostError("timeout", host, `The survey of ${host} did not finish in time`, narrowingAdvice);
      });
    try {
      return parse(parseSections(Buffer.concat(chunks)));
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error;
      throw new HostError(
        "invalid_response",
        host,
        `The survey of ${host} ${error.message}`,
        "Run the command again.",
      );
    }
  };
