import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { quote } from "../../shell/script.ts";
import { walkFunctions } from "../../shell/walk/safe-walk.ts";
import { createRequestPipeline } from "./request-pipeline.ts";
import { createRequestWriter, type ShellRequest } from "./request-writer.ts";

const shells = ["sh", "bash --posix", "busybox sh"].filter(
  (shell) => spawnSync("sh", ["-c", `${shell} -c :`]).status === 0,
);

describe.each(shells)("in %s", (shell) => {
  /** Runs the input in the shell and returns `OUTPUT:STATUS` for each request. */
  const run = (input: string) => {
    const { stdout } = spawnSync("sh", ["-c", shell], { input, encoding: "utf8" });
    return [...stdout.matchAll(/T-b\d+\n(.*)T-e\d+-(\d+)/g)].map(
      ([, output, status]) => `${output}:${status}`,
    );
  };
  const runRequests = (requests: readonly ShellRequest[], terminal = false) =>
    run(createRequestWriter("T", terminal)(requests, 1));
  const tidy = (script: string) => ({ script, isTidy: true });

  test.each([false, true])(
    "skips only the requests in the same pipeline after a failure (terminal: %s)",
    (terminal) => {
      const [one, other] = [createRequestPipeline(), createRequestPipeline()];
      const requests = [
        { script: "printf a", link: one() },
        { script: "exit 3", link: one() },
        { script: "printf b", link: other() },
        { script: "printf c", link: one() },
        { script: "printf d" },
        { script: "printf e", link: one() },
      ];
      expect(runRequests(requests, terminal)).toEqual(["a:0", ":3", "b:0", ":1000", "d:0", ":1000"]);
    },
  );

  test("does not resume a pipeline in a new shell", () => {
    expect(runRequests([{ script: "printf a", link: { chain: 0, position: 1 } }])).toEqual([":1000"]);
  });

  test("runs adjacent tidy queries in one subshell and isolates other requests", () => {
    const show = 'printf "[$x]"';
    const requests = [tidy("x=1; cd /tmp; cat; false"), tidy(`${show}$PWD`), { script: show }];
    expect(runRequests(requests)).toEqual([":1", "[1]/:0", "[]:0"]);
  });

  test("exits the shell if a tidy query calls exit", () => {
    expect(runRequests([tidy("printf a"), tidy("exit"), { script: "printf b" }])).toEqual(["a:0"]);
  });

  test("sends shared shell functions only once", () => {
    const write = createRequestWriter("T", false);
    const request = { script: `${walkFunctions.text}\nc3x_cd /usr && printf '%s' "$PWD"` };
    const [first, second] = [write([request], 1), write([request], 2)];
    expect(run(first + second)).toEqual(["/usr:0", "/usr:0"]);
    expect(second.length).toBeLessThan(300);
  });

  test("passes shared shell functions on to another shell", () => {
    const script = `${walkFunctions.text}\nc3x_cd /usr && printf '%s' "$PWD"`;
    const nested = `sh -c ${quote(script)}`;
    const requests = [{ script }, { script: nested, isCommandLine: true }, { script: nested }];
    expect(runRequests(requests)).toEqual(["/usr:0", "/usr:0", "/usr:0"]);
  });
});
