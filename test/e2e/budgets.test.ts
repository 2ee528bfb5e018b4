/**
 * Limits the cost of a run on a host. Round trips are counted from the log, processes with strace(1), and bytes with
 * tee(1).
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { fetchSite, maxEditRoundTrips, renderSite } from "../bench/edit-workload.ts";
import { createFleet } from "../bench/peers/comparison.ts";
import { conn3x as benchmarkTool } from "../bench/peers/conn3x.ts";
import { reset, verify } from "../bench/peers/workload.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { delayingRelay } from "../support/lab/relay.ts";
import { commonKinds, renderSteps } from "./common-kinds.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";
import { countRoundTrips, countWholeRun } from "./round-trips.ts";

vi.setConfig({ testTimeout: 600_000 });
/** A retry would find the objects of the first attempt, so it would measure an apply that changes nothing. */
const once = { retry: 0 };
const upTo = (count: number) => [...Array(count).keys()];

describeLab("budgets", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0].must(command);
  let directory: string;
  beforeAll(() =>
    must(`apt-get install -qy strace
cat >/usr/local/bin/measure <<'END'
[ -e /run/trace ] || exec /bin/sh -c "$SSH_ORIGINAL_COMMAND"
tee -a /run/input | strace -fqqzA -s 200 -o /run/trace -e trace=%process /bin/sh -c "$SSH_ORIGINAL_COMMAND"
END
echo 'ForceCommand exec /bin/sh /usr/local/bin/measure' >/etc/ssh/sshd_config.d/measure.conf
systemctl restart ssh`),
  );
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-cost-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  function configure(steps: readonly string[]): void {
    const login = renderHostBlocks(lab.lab, lab.hosts)
      .replace('"deploy"', '"root"')
      .replace(/ *become.*\n/, "");
    writeFileSync(join(directory, "main.circuit.hcl"), `circuit "c" {\n${login}${steps.join("")}}\n`);
  }

  async function run(...args: readonly string[]): Promise<void> {
    const { status, output } = await conn3x(directory, ...args);
    expect(status, output).toBe(0);
  }

  /**
   * Runs a command, and returns its cost and the programs that ran on the host. `processes` includes the login shell and
   * all subshells. `kilobytes` counts the data that the host receives.
   */
  async function measure(...args: readonly string[]) {
    await must(": >/run/trace; : >/run/input");
    await run(...args, "-log=log");
    const trace = await must("cat /run/trace; rm /run/trace");
    const programs = trace.match(/(?<=execve\(")[^"]*/g)!;
    expect(programs.join(" ")).toContain("sha256sum");
    const cost = {
      roundTrips: countRoundTrips(join(directory, "log")),
      processes: 1 + trace.match(/^\d+ +(?:clone3?|v?fork)\(/gm)!.length,
      kilobytes: Number(await must("wc -c </run/input")) / 1000,
    };
    return { cost, programs, trace };
  }

  /**
   * Asserts that a command stays within the budget, and returns the programs that ran on the host. The cost of an apply
   * cannot be a snapshot, because a slow controller repeats some reads.
   */
  async function expectAtMost(
    budget: Readonly<Record<"roundTrips" | "processes" | "kilobytes", number>>,
    ...args: readonly string[]
  ) {
    const { cost, programs } = await measure(...args);
    expect(cost.roundTrips).toBeLessThanOrEqual(budget.roundTrips);
    expect(cost.processes, programs.join(" ")).toBeLessThanOrEqual(budget.processes);
    expect(cost.kilobytes).toBeLessThanOrEqual(budget.kilobytes);
    return programs;
  }

  test("a no-op plan of 60 steps of 20 kinds stays within its budget", async () => {
    const steps = renderSteps(commonKinds, upTo(3));
    expect(steps).toHaveLength(60);
    configure(steps);
    await run("apply", "-auto-approve");
    const { cost, programs } = await measure("plan", "-detailed-exitcode");
    expect(cost.roundTrips).toBe(1);
    expect(cost.processes, programs.join(" ")).toBeLessThanOrEqual(25);
    expect(Math.ceil(cost.kilobytes)).toMatchInlineSnapshot(`58`);
  });

  test("a login sends one query and one signature, and sshd does not sign with its other host keys", async () => {
    await must("echo LogLevel DEBUG1 >/etc/ssh/sshd_config.d/log.conf; systemctl restart ssh");
    configure(renderSteps({ directory: () => ({ path: "/srv" }) }, [0]));
    await run("plan");
    const log = await must(
      "rm /etc/ssh/sshd_config.d/log.conf; systemctl restart ssh; journalctl --sync; journalctl -q -o cat -t sshd",
    );
    expect(log).toContain("server_input_channel_open");
    expect(log).not.toContain("hostkeys-prove");
    expect(log.match(/userauth-request for user root/g)).toHaveLength(2);
  });

  test("a first apply of 21 file-related steps stays within its budget", once, async () => {
    configure([
      ...renderSteps({ directory: (n) => ({ path: `/srv/d${n}` }) }, upTo(2)),
      ...renderSteps({ file: (n) => ({ path: `/srv/d0/f${n}`, content: "text" }) }, upTo(12)),
      ...renderSteps({ line: (n) => ({ path: "/srv/d1/lines", line: `line ${n}`, create: true }) }, upTo(5)),
      ...renderSteps({ link: (n) => ({ path: `/srv/d1/l${n}`, target: "lines" }) }, upTo(2)),
    ]);
    // Four of the processes guard the edited file against a concurrent edit (rule P7).
    await expectAtMost({ roundTrips: 4, processes: 62, kilobytes: 121 }, "apply", "-auto-approve");
  });

  test("a first apply of a package, a service and a handler stays within its budget", once, async () => {
    configure([
      ...renderSteps({ package: () => ({ name: "tree" }) }, [0]),
      'step "config" {\nfile {\npath = "/etc/lab-web/config"\ncontent = "a"\n}\nnotify = [handler.web]\n}\n',
      ...renderSteps({ service: () => ({ name: "lab-web", running: true, enabled: true }) }, [0]),
      'handler "web" {\nservice {\nname = "lab-web"\naction = "restart"\n}\n}\n',
    ]);
    // The budget includes the two reads, with eight processes, that are only repeated if the controller stalls for a second.
    // The host copies the adopted file (rule P9), which takes about 18 processes and 10 kB.
    // Keeping the old version for the handler (rule C24) takes three round trips and 30 kB.
    const programs = await expectAtMost(
      { roundTrips: 11, processes: 150, kilobytes: 130 },
      "apply",
      "-auto-approve",
    );
    const runs = (name: string) => programs.filter((path) => path.endsWith(`/${name}`)).length;
    // Each apt call is slow because it reads all package lists. Three are needed: simulate, update and install.
    expect([runs("apt-get"), runs("apt-cache")]).toEqual([3, 0]);
    // apt checks two features of dpkg, unpacks and configures. It does not query the architectures.
    expect(runs("dpkg")).toBe(4);
    expect(runs("md5sum")).toBe(1);
    expect(runs("systemctl")).toBeLessThanOrEqual(6);
  });

  test("a first apply of the benchmark's 20 steps stays within its budget", once, async () => {
    const [host] = lab.hosts;
    await reset(host);
    // With this latency, the plan is always too old to serve as the preflight check (rule P5).
    const relay = await delayingRelay(host, 400);
    onTestFinished(() => relay.close());
    const files = benchmarkTool("").files(createFleet(lab.lab, [{ ...host, ...relay }]), 1);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
    await run("apply", "-auto-approve", "-log=log");
    expect(await verify(host, 1)).toBe(true);
    // Two of them record the new version of the notifying file and delete the old one (rule C24).
    expect(countRoundTrips(join(directory, "log"))).toBeLessThanOrEqual(11);
  });

  test("a first apply of a tree with 10 directories stays within its budget", once, async () => {
    for (const n of upTo(10)) {
      mkdirSync(join(directory, `site/${n}`), { recursive: true });
      writeFileSync(join(directory, `site/${n}/f`), "text");
    }
    configure(renderSteps({ tree: () => ({ path: "/srv/site", source: join(directory, "site") }) }, [0]));
    await expectAtMost({ roundTrips: 6, processes: 70, kilobytes: 95 }, "apply", "-auto-approve");
  });

  test("a tree of 600 files is created and replaced without a process for each file", once, async () => {
    const write = (content: string) => {
      for (const n of upTo(600)) {
        mkdirSync(join(directory, `large/${n % 3}`), { recursive: true });
        writeFileSync(join(directory, `large/${n % 3}/${n}`), content);
      }
    };
    configure(renderSteps({ tree: () => ({ path: "/srv/large", source: join(directory, "large") }) }, [0]));
    write("one");
    await expectAtMost({ roundTrips: 6, processes: 70, kilobytes: 720 }, "apply", "-auto-approve");
    write("two");
    rmSync(join(directory, "log"), { recursive: true });
    await expectAtMost({ roundTrips: 6, processes: 170, kilobytes: 730 }, "apply", "-auto-approve");
  });

  /** Returns the cost of an edit of a step that notifies a service, and the number of arguments of sync(1). */
  async function measureEdit(renderStep: (content: string) => string, handlerSettings = "") {
    const handler = `handler "web" {\nservice {\nname = "lab-web"\naction = "reload"\n}\n${handlerSettings}\n}\n`;
    const write = (content: string) =>
      configure([`step "files" {\n${renderStep(content)}\nnotify = [handler.web]\n}\n`, handler]);
    write("one");
    await run("apply", "-auto-approve");
    write("two");
    const { cost, trace } = await measure("apply", "-auto-approve");
    const syncCalls = trace.match(/(?<=execve\("[^"]*\/sync", \["sync").*?\]/g) ?? [];
    return { processes: cost.processes, synced: syncCalls.join("").split(", ").length - 1 };
  }
  const withoutRestore = "restore_on_failure = false";

  test.each(["root", "plain"])("saving a tree of %s takes no process for each file", once, async (owner) => {
    const renderTree = (content: string) => {
      for (const n of upTo(600)) {
        mkdirSync(join(directory, `saved/${n % 3}`), { recursive: true });
        writeFileSync(join(directory, `saved/${n % 3}/${n}`), content);
      }
      return `tree {\npath = "/srv/saved-${owner}"\nsource = "saved"\nowner = "${owner}"\n}`;
    };
    const saving = await measureEdit(renderTree);
    const plain = await measureEdit(renderTree, withoutRestore);
    expect(saving.processes - plain.processes).toBeLessThanOrEqual(45);
    expect(saving.synced - plain.synced).toBeLessThanOrEqual(2);
  });

  test.each([20, 200])("saving a loop of %i files takes a fixed effort for each", once, async (count) => {
    const renderLoop = (content: string) => `for_each = toset([for n in range(${count}) : tostring(n)])
file {\npath = "/srv/loop${count}-\${each.key}"\ncontent = "${content}"\n}`;
    const saving = await measureEdit(renderLoop);
    const plain = await measureEdit(renderLoop, withoutRestore);
    expect(saving.processes - plain.processes).toBeLessThanOrEqual(30 + 2 * count);
    expect(saving.synced - plain.synced).toBeLessThanOrEqual(10 + 3 * count);
  });

  test(
    "an edit of the nginx circuit stays within its budget, and opens no unused channel",
    once,
    async () => {
      // With this latency, the plan is always too old to serve as the preflight check (rule P5).
      const relay = await delayingRelay(lab.hosts[0], 400);
      onTestFinished(() => relay.close());
      const fleet = createFleet(lab.lab, [{ ...lab.hosts[0], ...relay }]);
      const apply = async (text: string, log: string) => {
        writeFileSync(join(directory, "main.circuit.hcl"), renderSite(fleet, text));
        await run("apply", "-auto-approve", `-log=${log}`);
        expect(await must(fetchSite)).toBe(text);
        return countWholeRun(join(directory, log));
      };
      await apply("one", "first");
      // The persistent shell, and the query for sites that the module would take over.
      expect(await apply("one", "no-op")).toEqual({ roundTrips: 9, channels: 2 });
      const { roundTrips, channels } = await apply("two", "edit");
      expect(roundTrips).toBeLessThanOrEqual(maxEditRoundTrips);
      // The same two, the validated write, the check and the reload.
      expect(channels).toBe(5);
    },
  );
});
