import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemd } from "./systemd.ts";

/** The `case` branches of a fake `find` command, which reports either no changed files or always a changed file. */
const noneNewer = "*) ;;";
const allNewer = "*) echo /etc/passwd ;;";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-systemd-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe("restart", () => {
  /**
   * Runs the restart script with a fake `systemctl`, and returns its calls except for `show` and `reset-failed`.
   *
   * @param shown the properties that `systemctl show` returns, each as `UNIT PROPERTY=VALUE`
   */
  function recordRestart(
    unit: string,
    shown: readonly string[],
    { failing = "none", found = noneNewer }: { readonly failing?: string; readonly found?: string } = {},
  ): readonly string[] {
    rmSync(join(root, "calls"), { force: true });
    writeFileSync(join(root, "find"), `#!/bin/sh\ncase "$*" in ${found} esac`, { mode: 0o755 });
    writeFileSync(join(root, "shown"), shown.map((line) => `${line}\n`).join(""));
    const systemctl = `#!/bin/sh
if [ "$1" != show ]; then
  printf '%s\\n' "$*" >>${root}/calls
  [ "$1" != ${failing} ] || exit 1
  exit 0
fi
shift
properties=
while [ "$1" != -- ]; do case $1 in -p) properties="$properties $2"; shift 2 ;; *) shift ;; esac; done
shift
for unit; do
  for name in $properties; do grep "^$unit $name=" ${root}/shown | cut -d' ' -f2-; done
done
exit 0`;
    writeFileSync(join(root, "systemctl"), systemctl, { mode: 0o755 });
    spawnSync("/bin/sh", [], {
      input: systemd.restart(unit).text,
      env: { PATH: `${root}:${process.env.PATH}` },
    });
    const reported = readFileSync(join(root, "calls"), "utf8").trim().split("\n");
    return reported.filter((line) => !line.startsWith("reset-failed"));
  }
  const word = ["word TriggeredBy=word.socket", "word.socket Triggers=word.service"];

  test("restarts only the service if no other unit triggers it", () => {
    expect(recordRestart("word", ["word TriggeredBy="])).toEqual(["restart -- word"]);
  });

  test.each([
    ["a unit file has changed since the last reload", "word", [], "*-cnewer*) echo /etc/x.service.d ;;"],
    ["the search for changed unit files fails", "word", [], "*) exit 1 ;;"],
    ["systemd reports NeedDaemonReload", "word", ["word NeedDaemonReload=yes"], noneNewer],
    ["systemd has not loaded the unit", "new", ["new LoadState=not-found"], noneNewer],
  ])("runs daemon-reload first if %s", (_, unit, shown, found) => {
    expect(recordRestart(unit, shown, { found })).toEqual(["daemon-reload", `restart -- ${unit}`]);
  });

  const loaded = "word.socket FragmentPath=/etc/passwd";
  test.each([
    ["is unchanged", noneNewer, "word.socket ActiveState=active"],
    ["is not listening", allNewer, "word.socket ActiveState=inactive"],
  ])("restarts only the service if its socket %s", (_, found, socket) => {
    expect(recordRestart("word", [...word, loaded, socket], { found })).not.toContainEqual(
      expect.stringContaining("socket"),
    );
  });

  test("stops and starts a changed socket together with its service, and lists the socket first", () => {
    const shown = [...word, loaded, "word.socket ActiveState=active"];
    expect(recordRestart("word", shown, { found: allNewer })).toEqual([
      "daemon-reload",
      "stop -- word.socket word",
      "start -- word.socket word",
    ]);
    // The socket still runs with its old files, although systemd has since loaded the new ones.
    expect(recordRestart("word", shown, { found: "*-newerct*) echo /etc/passwd ;;" })).toEqual([
      "stop -- word.socket word",
      "start -- word.socket word",
    ]);
  });

  test("does not restart a timer that triggers the service", () => {
    expect(
      recordRestart(
        "word",
        [
          "word TriggeredBy=word.timer",
          "word.timer FragmentPath=/etc/passwd",
          "word.timer ActiveState=active",
        ],
        { found: "*-newerct*) echo /etc/passwd ;;" },
      ),
    ).toEqual(["restart -- word"]);
  });

  test.each([
    ["active", true],
    ["activating", true],
    ["inactive", false],
    ["failed", false],
  ])("restarts a socket together with its service only if that is running (state: %s)", (state, together) => {
    expect(recordRestart("word.socket", [...word, `word.service ActiveState=${state}`])).toEqual(
      together
        ? ["stop -- word.socket word.service", "start -- word.socket word.service"]
        : ["restart -- word.socket"],
    );
  });

  test("preserves escapes in unit names, and does not start units that failed to stop", () => {
    const shown = ["a.socket Triggers=a\\x2db.service", "a\\\\x2db.service ActiveState=active"];
    expect(recordRestart("a.socket", shown, { failing: "stop" })).toEqual([
      "stop -- a.socket a\\x2db.service",
    ]);
  });
});

test.each([
  ["ActiveState=failed\nSubState=failed\nResult=oom-kill", "oom-kill"],
  ["ActiveState=activating\nSubState=auto-restart\nResult=signal", "signal"],
  ["ActiveState=activating\nSubState=auto-restart\nResult=success", undefined],
  ["ActiveState=inactive\nSubState=dead\nResult=success", undefined],
])("reports a result only for a unit that has crashed: %j", (state, result) => {
  expect(systemd.parse(`links\n\nLoadState=loaded\n${state}\n`, ["a"])[0]!.crashResult).toBe(result);
});

describe("the first start", () => {
  /**
   * Runs the script with shell functions in place of the programs, and returns its status and whether it queried systemd.
   * @param invocations the unit's invocation ID before and after the watch. It is empty if the unit has none.
   * @param shown the properties that `systemctl show` returns in addition to `Type`
   */
  function start(invocations: readonly [string, string], shown: string, restart = "no") {
    const response = `links\n\nId=a.service\nLoadState=loaded\nNeedDaemonReload=no\nUnitFileState=disabled\nType=simple\nRestart=${restart}\nActiveState=inactive\nResult=success\nInactiveEnterTimestampMonotonic=0\n`;
    const { status, stdout } = spawnSync("/bin/sh", [], {
      encoding: "utf8",
      env: { PATH: `${root}:${process.env.PATH}`, INVOCATION: invocations[0] },
      input: `exec 3>&1
sleep() { INVOCATION=${invocations[1]}; }
journalctl() { :; }
systemctl() { [ "$1" != show ] || { echo show >&3; echo "Type=simple Restart=${restart} MainPID=$$ ${shown}"; }; }
${systemd.enableAndStart!("a", systemd.parse(response, ["a"])[0]!)!.text}`,
    });
    return { status, isQueried: stdout.includes("show") };
  }
  beforeEach(() => {
    const readlink =
      '#!/bin/sh\n[ "$2" = /run/systemd/units/invocation:a.service ] && [ -n "$INVOCATION" ] && echo "$INVOCATION"';
    writeFileSync(join(root, "readlink"), readlink, { mode: 0o755 });
  });
  const [active, failed] = ["ActiveState=active Result=success", "ActiveState=failed Result=exit-code"];

  test("does not query systemd if the invocation ID stays the same", () => {
    expect(start(["1", "1"], `${active} NRestarts=0`)).toEqual({ status: 0, isQueried: false });
  });

  test.each<[string, [string, string], string, string]>([
    ["has failed before the watch", ["", ""], `${failed} NRestarts=0`, "no"],
    ["fails during the watch", ["1", ""], `${failed} NRestarts=0`, "no"],
    ["is restarted after a crash", ["1", "2"], `${active} NRestarts=1`, "on-failure"],
  ])("fails if the service %s", (_, invocations, shown, restart) => {
    expect(start(invocations, shown, restart).status).toBe(1);
  });

  test.each<[string, [string, string], string]>([
    ["it publishes no invocation ID", ["", ""], "no"],
    ["a restart need not mean a crash", ["1", "1"], "always"],
    ["a crash would not remove the link", ["1", "1"], "on-failure\nRestartMode=direct"],
  ])("queries systemd if %s", (_, invocations, restart) => {
    expect(start(invocations, `${active} NRestarts=0`, restart)).toEqual({ status: 0, isQueried: true });
  });

  // RHEL 7 and Amazon Linux 2 have systemd 219. See https://github.com/stackabletech/agent/issues/284.
  test.each([
    ["no", active, 0],
    ["on-failure", active, 0],
    ["no", failed, 1],
    ["on-failure", "ActiveState=activating SubState=auto-restart Result=exit-code", 1],
  ])("works if systemd has no restart count: Restart=%s %s", (restart, shown, status) => {
    expect(start(["", ""], shown, restart).status).toBe(status);
  });
});

describe("the reload after enabling a unit", () => {
  /**
   * Runs the script for a unit with the given [Install] section, and returns its status and its `systemctl` calls.
   * @param failing a pattern for the arguments with which `systemctl` fails
   */
  function enable(install: string | undefined, failing = "nothing") {
    const fragment = join(root, "a.service");
    if (install !== undefined) writeFileSync(fragment, `[Install]\n${install}\n`);
    writeFileSync(join(root, "readlink"), "#!/bin/sh\necho 1", { mode: 0o755 });
    const response = `links\n\nId=a.service\nFragmentPath=${fragment}\nLoadState=loaded\nNeedDaemonReload=no\nUnitFileState=disabled\nType=simple\nRestart=no\nActiveState=inactive\nResult=success\nInactiveEnterTimestampMonotonic=0\n`;
    const { status, stdout } = spawnSync("/bin/sh", [], {
      encoding: "utf8",
      env: { PATH: `${root}:${process.env.PATH}` },
      input: `sleep() { :; }
systemctl() { echo "$*"; case $* in ${failing}) return 1 ;; esac; }
${systemd.enableAndStart!("a", systemd.parse(response, ["a"])[0]!)!.text}`,
    });
    return { status, calls: stdout.trim().split("\n") };
  }
  const deferred = ["enable --no-reload --now -- a", "daemon-reload"];

  test("follows the start if enabling only adds dependencies to other units", () => {
    expect(enable("WantedBy=multi-user.target\n#Alias=b.service")).toEqual({ status: 0, calls: deferred });
  });

  test.each([
    ["an alias", "Alias=b.service"],
    ["a unit that is enabled with it", "  Also = a.socket"],
    ["a command that delays the end of the start", "[Service]\nExecStartPost=/bin/true"],
    ["a unit file that cannot be read", undefined],
  ])("precedes the start of a unit with %s", (_, install) => {
    expect(enable(install)).toEqual({ status: 0, calls: ["enable --now -- a"] });
  });

  test.each([
    ["start", "enable*"],
    ["reload", "daemon-reload"],
  ])("runs and fails the step if the %s fails", (_, failing) => {
    expect(enable("WantedBy=multi-user.target", failing)).toEqual({ status: 1, calls: deferred });
  });
});
