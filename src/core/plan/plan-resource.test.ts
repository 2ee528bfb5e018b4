import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { largeFileBytes } from "../../host/shell/large-file-hashes.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { createProvider } from "../create-provider.ts";

test.each([
  ["logs in while it hashes a large source", largeFileBytes, true, "identify the machine"],
  ["combines the first queries if the source is small", 100_000, true, "read conn3x_file"],
  ["does not log in for a skipped step with a large source", largeFileBytes, false, undefined],
])("%s", async (_, size, when, firstPurpose) => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-plan-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const source = join(directory, "source");
  writeFileSync(source, Buffer.alloc(size));
  const purposes: unknown[] = [];
  const query: Session["query"] = (_, options) => {
    purposes.push(options?.purpose);
    return Promise.reject(new HostError("unreachable", "web", "no answer"));
  };
  let session: Session | undefined;
  const provider = createProvider({
    sessions: {
      session(login) {
        session ??= { login, query, access: { current() {} } } as unknown as Session;
        return session;
      },
      close: async () => {},
    },
  });
  const type = schemaType(provider.schema.resources.get("conn3x_file")!);
  const request = {
    type: "conn3x_file",
    config: fromPlain({ path: "/srv/data", source, when, ssh: { address: "web", user: "root" } }, type),
    prior: fromPlain(null, type),
    priorPrivate: new Uint8Array(),
  };
  const { diagnostics } = await provider.planResource(request);
  expect(purposes[0]).toBe(firstPurpose);
  expect(diagnostics.map(({ code }) => code)).toEqual(when ? ["host-unreachable"] : []);

  // Later steps do not try the unreachable host again.
  await setImmediate();
  purposes.length = 0;
  await provider.planResource(request);
  await setImmediate();
  expect(purposes).toEqual([]);
});
