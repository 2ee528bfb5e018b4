import { expect, it } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import type { Kind } from "../../src/resources/framework/kind.ts";
import { kinds as shippedKinds } from "../../src/resources/index.ts";
import { withInternalErrorLogging } from "./internal-error-logging.ts";

it("logs an internal error with its stack trace, but does not log an expected failure", async () => {
  const logged: string[] = [];
  const faulty = {
    ...shippedKinds.get("conn3x_file")!,
    import: {
      parse: () => {
        throw new TypeError("asked to");
      },
    },
  } as Kind;
  const provider = withInternalErrorLogging(
    createProvider({ sessions: createSessionPool(), kinds: new Map([["conn3x_file", faulty]]) }),
    (_, message, fields) => logged.push(`${message}: ${fields?.error}`),
  );
  const { diagnostics } = await provider.importResource("conn3x_file", "nonsense");
  expect(diagnostics).toMatchObject([{ summary: "Invalid import ID" }]);
  expect(logged).toEqual([]);
  const failedImport = await provider.importResource("conn3x_file", "ssh://deploy@192.0.2.1/etc/motd");
  expect(failedImport.diagnostics).toMatchObject([{ summary: "Internal error in Conn3x" }]);
  expect(logged).toEqual([
    expect.stringMatching(/^internal error while importing a resource: TypeError\n +at /),
  ]);
  await provider.close();
});
