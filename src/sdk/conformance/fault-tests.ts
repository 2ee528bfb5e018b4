/**
 * @module Tests that a plug-in process is stateless and copes with malformed input, being killed and long idle periods.
 * The tests replay gRPC calls that were recorded during the earlier lifecycle tests.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { methodName } from "../../plugins/program/grpc-method-call.ts";
import type { PluginLaunchOptions } from "../../plugins/program/launch-options.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { startBlockingPlugin } from "../../plugins/program/synchronous-plugin-client.ts";
import { service } from "../../plugins/resource/grpc-service.ts";
import { isNull } from "../../values/value.ts";
import type { StoredInstance } from "../testing/engine-simulator.ts";
import type { ContractTestFixture } from "../testing/fixture.ts";
import type { PluginUnderTest, RecordedGrpcCall } from "./plugin-under-test.ts";
import { expect, test } from "./runner.ts";

const garbage = Buffer.from("ffffffff0a000d0affffffffffffff", "hex");
const empty = Buffer.alloc(0);

const oneOfEachMethod = (calls: readonly RecordedGrpcCall[]) => [
  ...new Map(calls.map((call) => [call.path, call])).values(),
];

export function defineMessageTests(subject: PluginUnderTest): void {
  const expectSameResponse = ({ path, request, response }: RecordedGrpcCall) =>
    expect(Buffer.from(subject.plugin.send(path, request)).toString("latin1"), methodName(path)).toBe(
      Buffer.from(response).toString("latin1"),
    );
  /** Sends a request and returns its gRPC status name. Failures that have no gRPC status are rethrown. */
  const sendForStatus = (path: string, request: Uint8Array): string => {
    try {
      subject.plugin.send(path, request);
      return "OK";
    } catch (error) {
      if (error instanceof PluginError && error.status !== undefined) return error.status;
      throw error;
    }
  };

  test("returns the same responses when the requests are replayed in reverse order after a restart", async () => {
    await subject.restart();
    subject.calls.toReversed().forEach(expectSameResponse);
  });

  test("accepts a 5 MiB request with unknown fields", () => {
    const later = new BinaryWriter()
      .tag(1000, WireType.LengthDelimited)
      .bytes(Buffer.alloc(5 * 2 ** 20))
      .finish();
    for (const call of oneOfEachMethod(subject.calls))
      expectSameResponse({ ...call, request: Buffer.concat([call.request, later]) });
  });

  test("rejects malformed requests and unknown methods, and keeps running", () => {
    expect(sendForStatus(`${service.plan.path}Later`, empty)).toBe("UNIMPLEMENTED");
    for (const call of oneOfEachMethod(subject.calls)) {
      expect(sendForStatus(call.path, garbage), methodName(call.path)).not.toBe("OK");
      expectSameResponse(call);
    }
  });

  test("reports an object as unreadable if the host's output is malformed", () => {
    const { path, request, response } = service.parse;
    const { subjects } = request.decode(subject.calls.find((call) => call.path === path)?.request ?? empty);
    const { found } = response.decode(
      subject.plugin.send(path, request.encode({ subjects, stdout: garbage })),
    );
    expect(found.filter(({ state }) => state.case !== "unreadable")).toEqual([]);
  });
}

export function defineKillTests(subject: PluginUnderTest, fixture: ContractTestFixture): void {
  test("recovers on the next run if the plug-in is killed during any call", async () => {
    const before = subject.calls.length;
    await runLifecycle(fixture, (run) => run());
    for (const { path } of oneOfEachMethod(subject.calls.slice(before))) {
      let failure = "no error";
      subject.killOnMethod = path;
      await runLifecycle(fixture, (run) =>
        run().catch(async (error: unknown) => {
          failure = String(error);
          await subject.restart();
          return run();
        }),
      );
      expect(failure, methodName(path)).toContain(`Plug-in ${subject.launch.name} crashed`);
    }
  });
}

/**
 * Creates, updates and deletes the test object in separate runs, each of which starts from the previous run's state.
 */
async function runLifecycle(
  fixture: ContractTestFixture,
  execute: (run: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const { row, stage, root, driver, settings, edited, isProven } = fixture;
  await stage().shell(row.vanish!(root()));
  let stored: StoredInstance | undefined;
  for (const [i, wanted] of [settings(), ...(row.edited ? [edited()] : []), undefined].entries()) {
    await execute(async () => {
      const applied = await driver().apply(stored, wanted);
      stored = isNull(applied.state) ? undefined : applied;
      expect(applied.diagnostics).toEqual([]);
    });
    expect(await isProven(), "result of the test case's proof script").toBe(i === 0);
  }
}

/**
 * Defines a test that checks whether the plug-in still responds after a long idle period, as when a user reviews a
 * plan. To save time, the plug-in process starts now and idles while the other tests run.
 */
export async function defineIdleTest(launch: PluginLaunchOptions, seconds: number): Promise<void> {
  const idle = await startBlockingPlugin(launch);
  const schema = idle.send(service.getSchema.path, empty);
  const end = Date.now() + seconds * 1000;
  test(`still responds after ${seconds} s of inactivity`, async () => {
    await sleep(Math.max(0, end - Date.now()));
    expect(idle.send(service.getSchema.path, empty)).toEqual(schema);
  });
}
