import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { showValues } from "../../../values/schema/schema.ts";
import { toObjectRequest } from "../../framework/hook-requests.ts";
import type { ServiceStart } from "../../framework/service-restart.ts";
import { initSystems } from "../service/init-systems.ts";
import { serviceActionKind } from "./service-action.ts";

const started: ServiceStart = { serviceKey: "service web", isComplete: false };

describe("run", () => {
  test("reloads a service only if it is running", () => {
    expect(
      serviceActionKind.run({
        ...toObjectRequest(serviceActionKind, { name: "getty@tty1", action: "reload" }),
        started: undefined,
      })[0],
    ).toMatchObject({
      script: {
        text: expect.stringMatching(
          /\nsystemctl is-active -- getty@tty1 >\/dev\/null \|\|\n.*-- getty@tty1\) in .* exit 0; } ;; esac\nsystemctl reload -- getty@tty1 \|\| exit\n/,
        ),
      },
    });
  });
});

describe("on a host with systemd", () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-action-"));
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  /**
   * Runs an action with a fake `systemctl show` that returns each of `states` in turn, and then repeats the last one.
   */
  function runAction(
    action: string,
    states: readonly string[],
    more = "",
    load = "loaded",
    fresh?: ServiceStart,
  ) {
    const cases = states.map((state, i) => `${i + 1}) echo '${state.replaceAll(" ", "\n")}' ;;`);
    const last = states.at(-1)!.replaceAll(" ", "\n");
    const systemctl = `#!/bin/sh
case $1 in
  is-system-running) echo running ;;
  show)
    case $* in *ActiveState*) ;; *) echo LoadState=${load}; exit 0 ;; esac
    echo >>${root}/queries
    case $(wc -l <${root}/queries | tr -d ' ') in ${cases.join("\n")} *) echo '${last}' ;; esac ;;
  *) echo "$1" >>${root}/done; ${more} ;;
esac`;
    writeFileSync(join(root, "systemctl"), systemctl, { mode: 0o755 });
    // The fake `find` reports that no unit file has changed since the last reload.
    writeFileSync(join(root, "find"), "#!/bin/sh\n", { mode: 0o755 });
    writeFileSync(join(root, "journalctl"), '#!/bin/sh\n[ "$1" = --sync ] || echo "no such port"', {
      mode: 0o755,
    });
    const [operation] = serviceActionKind.run({
      ...toObjectRequest(serviceActionKind, { name: "web", action }),
      started: fresh,
    });
    if (operation?.do !== "script") throw new Error("not a script");
    const env = { PATH: `${root}:${process.env.PATH}` };
    const { status, stderr } = spawnSync("/bin/sh", [], {
      input: operation.script.text,
      encoding: "utf8",
      env,
    });
    const queries = existsSync(join(root, "queries"))
      ? readFileSync(join(root, "queries"), "utf8").length
      : 0;
    const done = existsSync(join(root, "done")) ? readFileSync(join(root, "done"), "utf8") : "";
    return {
      status,
      stderr,
      queries,
      done: done.split("\n").filter((verb) => verb !== "" && verb !== "reset-failed"),
    };
  }
  const fresh = (action: string, state: string, more?: string) =>
    runAction(action, [state], more, "loaded", started);
  const up = "Type=simple Result=success ActiveState=active SubState=running Restart=on-failure NRestarts=0";

  test.each(["restart", "reload"])(
    "replaces a %s after a complete start with a single status check",
    (action) => {
      const runAfterStart = (state: string) =>
        runAction(action, [state], "", "loaded", { ...started, isComplete: true });
      expect(runAfterStart(up)).toMatchObject({ status: 0, queries: 1, done: [] });
      expect(runAfterStart("Type=simple Result=exit-code ActiveState=failed")).toMatchObject({
        status: 1,
        done: [],
      });
    },
  );

  test.runIf(process.platform === "linux")(
    "queries systemd once while the main process is alive, and again after it exits",
    () => {
      expect(runAction("restart", [`${up} MainPID=${process.pid}`])).toMatchObject({ status: 0, queries: 1 });
      const gone = `${up} MainPID=${spawnSync("true").pid}`;
      expect(runAction("restart", [gone, "Type=simple ActiveState=failed"])).toMatchObject({
        status: 1,
        queries: 2,
      });
    },
  );

  test.each([
    ["fails", "Type=simple Result=exit-code ActiveState=failed SubState=failed"],
    ["enters a restart loop", "Type=exec Result=signal ActiveState=activating SubState=auto-restart"],
    [
      "is restarted automatically",
      "Type=exec Result=success ActiveState=active SubState=running Restart=on-failure NRestarts=1",
    ],
    [
      "is queued for an automatic restart",
      "Type=exec Result=exit-code ActiveState=activating SubState=auto-restart-queued",
    ],
  ])("reports an error if the service %s shortly after the action", (_, state) => {
    for (const action of ["restart", "reload"]) {
      rmSync(join(root, "queries"), { force: true });
      const { status, stderr, queries } = runAction(action, [up, up, state]);
      expect({ status, queries }).toEqual({ status: 1, queries: 3 });
      expect(stderr).toBe("web failed within a second.\nJournal of web:\nno such port\n");
    }
  });

  test("polls a healthy service for one second", () => {
    expect(runAction("restart", [up])).toEqual({ status: 0, stderr: "", queries: 11, done: ["restart"] });
  });

  test.each([
    ["a oneshot unit that succeeded", "Type=oneshot Result=success ActiveState=inactive SubState=dead"],
    ["a oneshot unit that remains active", "Type=oneshot Result=success ActiveState=active SubState=exited"],
    [
      "a service that notifies systemd when it is ready",
      "Type=notify Result=success ActiveState=active SubState=running",
    ],
    [
      "a service that has acquired its D-Bus name",
      "Type=dbus Result=success ActiveState=active SubState=running",
    ],
    [
      "a service that has forked its main process",
      "MainPID=70 Type=forking Result=success ActiveState=active",
    ],
    [
      "a service that exited successfully at once",
      "Type=simple Result=success ActiveState=inactive SubState=dead",
    ],
    ["a target, which has no type", "ActiveState=active SubState=active"],
  ])("succeeds without polling for %s", (_, state) => {
    expect(runAction("restart", [state])).toMatchObject({ status: 0, queries: 1 });
  });

  test("polls a forking service that has no main process", () => {
    const forked = "MainPID=0 Type=forking Result=success ActiveState=active";
    expect(runAction("restart", [forked, "Type=forking ActiveState=failed"])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("no such port"),
    });
  });

  test("accepts a service that systemd restarts after a successful exit", () => {
    const often = up.replace("on-failure", "always");
    expect(runAction("restart", [often, often.replace("NRestarts=0", "NRestarts=1")]).status).toBe(0);
  });

  test("does not poll the service if the restart fails", () => {
    expect(runAction("restart", [up], "exit 5")).toMatchObject({ status: 5, queries: 0 });
  });

  test("skips the reload of a stopped service", () => {
    expect(runAction("reload", [up], "exit 3")).toMatchObject({ status: 0, queries: 0, done: ["is-active"] });
  });

  test("fails to reload a service that does not exist", () => {
    const missing = `if [ "$1" = reload ]; then echo 'Unit web.service not found.' >&2; exit 5; fi; exit 3`;
    expect(runAction("reload", [up], missing, "not-found")).toMatchObject({
      status: 5,
      stderr: "Unit web.service not found.\nJournal of web:\nno such port\n",
      done: ["daemon-reload", "is-active", "reload"],
    });
  });

  test.each(["restart", "reload"])(
    "skips the %s of a service that the run has just started, and checks once that it is still up",
    (action) => {
      expect(fresh(action, up)).toEqual({ status: 0, stderr: "", queries: 1, done: [] });
      const failed = "Type=simple Result=exit-code ActiveState=failed SubState=failed";
      expect(fresh(action, failed)).toMatchObject({ status: 1, done: [] });
    },
  );
});

describe("a service that the run has just started", () => {
  test("is not restarted under systemd, but is restarted under other init systems", () => {
    const [restart] = serviceActionKind.run({
      ...toObjectRequest(serviceActionKind, { name: "web", action: "restart" }),
      started: undefined,
    });
    const [settle] = serviceActionKind.run({
      ...toObjectRequest(serviceActionKind, { name: "web", action: "restart" }),
      started,
    });
    const text = (operation: typeof restart) => (operation?.do === "script" ? operation.script.text : "");
    expect(text(restart)).toContain("systemctl restart");
    expect(text(settle)).not.toContain("systemctl restart");
    for (const init of ["rc-service", "/etc/init.d/web"]) {
      const lines = (whole: string) => whole.split("\n").filter((line) => line.includes(init));
      expect(lines(text(settle))).toEqual(lines(text(restart)));
    }
  });
});

describe("on a host with another init system", () => {
  test.each(
    initSystems.filter(({ name }) => name !== "systemd").map(({ name, reload }) => [name, reload] as const),
  )("fails to reload an unknown service under %s", (_, reload) => {
    const { status } = spawnSync("/bin/sh", [], { input: reload("conn3x-no-such-service").text });
    expect(status).not.toBe(0);
  });
});

describe("name", () => {
  test.each(["nginx", "getty@tty1.service", "dev-disk-by\\x2dlabel.swap"])("accepts %s", (name) => {
    expect(serviceActionKind.schema.attributes.name?.check?.(name, showValues)).toBeUndefined();
  });
  test.each(["-rf", "a b", "", "nginx; reboot"])("rejects %j", (name) => {
    expect(serviceActionKind.schema.attributes.name?.check?.(name, showValues)).toEqual(expect.any(String));
  });
});
