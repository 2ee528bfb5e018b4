/** Tests step batches of services, units and timers, and verifies them against systemd. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";

const render = (settings: object) =>
  Object.entries(settings)
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`)
    .join("");
const step = (name: string, kind: string, settings: object, more = "") =>
  `step "${name}" {\n${kind} {\n${render(settings)}}\n${more}}\n`;
const loop = (kind: string, count: number, settings: object) =>
  step(kind, kind, settings, `for_each = toset(formatlist("%d", range(${count})))\n`);

/** Returns a unit that logs each attempt to start it. */
const daemon = (command = "/bin/sleep 600", target = "multi-user") =>
  `[Service]\nExecStartPre=/bin/sh -c 'echo %N >>/tmp/starts'\nExecStart=${command}\n[Install]\nWantedBy=${target}.target\n`;
const diesLater = "/bin/sh -c 'sleep 0.7; exit 1'";
const started = { running: true, enabled: true };

describeLab("batches of units", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0].must(command);
  const takeLines = async (file: string) => (await must(`cat ${file}; : >${file}`)).split("\n").slice(0, -1);
  const listStates = (units: string) =>
    must(`for u in ${units}; do echo $(systemctl is-active $u) $(systemctl is-enabled $u 2>/dev/null); done`);
  const install = (name: string, content: string) =>
    must(`cat >/etc/systemd/system/${name}.service <<'END'\n${content}END`);
  let directory: string;

  beforeAll(() =>
    must(`install -m 666 /dev/null /tmp/starts; install -m 666 /dev/null /tmp/calls
for name in systemctl systemd-analyze sleep; do
  printf '#!/bin/sh\\necho "%s $*" >>/tmp/calls\\nexec /bin/%s "$@"\\n' $name $name | install /dev/stdin /usr/local/bin/$name
done`),
  );
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-units-"));
    await takeLines("/tmp/starts");
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  async function apply(body: string, ...options: string[]) {
    const hosts = renderHostBlocks(lab.lab, lab.hosts);
    writeFileSync(join(directory, "main.circuit.hcl"), `circuit "c" {\n${hosts}${body}}\n`);
    await takeLines("/tmp/calls");
    const { output } = await conn3x(directory, "apply", "-auto-approve", "-json", ...options);
    const listNames = (type: string) =>
      output
        .split("\n")
        .flatMap((line) => (line.includes(`"type":"${type}"`) ? [/c__(\w+)/.exec(line)![1]] : []));
    const calls = await takeLines("/tmp/calls");
    const count = (pattern: RegExp) => calls.filter((call) => pattern.test(call)).length;
    return {
      done: listNames("apply_complete"),
      failed: listNames("apply_errored"),
      // Without --no-reload, enable and disable also reload systemd.
      reloads: count(/ daemon-reload$| (?:en|dis)able (?!--no-reload)/),
      checks: count(/^systemd-analyze/),
      watches: count(/^sleep 1$/),
      output,
    };
  }

  async function expectApply(body: string, counts: object, ...options: string[]) {
    const { output, ...result } = await apply(body, ...options);
    expect(result, output).toMatchObject({ failed: [], ...counts });
    return result;
  }

  const timers = (count: number, on_calendar: string, more = {}) =>
    loop("timer", count, {
      name: "t${each.key}",
      on_calendar,
      persistent: true,
      command: "echo >>/tmp/starts",
      ...more,
    });

  test("timers share their verification and reloads, and a new calendar runs no job", async () => {
    await expectApply(timers(8, "2099-01-01"), { reloads: 1, checks: 1 });
    expect(await listStates("t0.timer t7.timer")).toBe("active enabled\n".repeat(2));
    await must("touch -d '2 years ago' /var/lib/systemd/timers/stamp-t?.timer; systemctl restart 't?.timer'");
    await expectApply(timers(8, "yearly"), { reloads: 2, checks: 1 });
    expect(await must("systemctl show -p TimersCalendar t7.timer")).toContain("*-01-01 00:00:00");
    await expectApply(timers(8, "yearly", { description: "new" }), { reloads: 1, checks: 1 });
    expect(await listStates("t0.timer t7.timer")).toBe("active enabled\n".repeat(2));
    expect(await takeLines("/tmp/starts")).toEqual([]);
    await expectApply(timers(0, "yearly"), { reloads: 1 });
    await must(
      "! find /etc/systemd/system /run/systemd/system /var/lib/systemd/timers | grep '[/-]t[0-7][.]'",
    );
    expect(await must("systemctl list-units --all --no-legend 't?.*'")).toBe("");
  });

  test("a timer that cannot be written fails its own step, and leaves no other timer paused", async () => {
    const three = (...calendars: string[]) =>
      calendars
        .map((on_calendar, n) => step(`t${n}`, "timer", { name: `t${n}`, on_calendar, command: "true" }))
        .join("");
    const refused = await apply(three("daily", "never", "daily"));
    expect(refused, refused.output).toMatchObject({ done: ["t0"], failed: ["t1"] });
    await must("! test -e /etc/systemd/system/t2.timer");
    await expectApply(three("daily", "daily", "daily"), { done: ["t1", "t2"], reloads: 1 });
    const file = "/etc/systemd/system/t1.timer";
    await must(`mount --bind -o ro ${file} ${file}`);
    const blocked = await apply(three("weekly", "weekly", "weekly"));
    await must(`umount ${file}`);
    expect(blocked.failed, blocked.output).toEqual(["t1"]);
    expect(await listStates("t0.timer t2.timer")).toBe("active enabled\n".repeat(2));
    await expectApply("", {});
  });

  test("a loop of services shares one watch and needs no restarts, and separate steps share a batch to disable them", async () => {
    const names = ["a", "b", "c"];
    for (const name of names) await install(name, daemon());
    const notify = `notify = [${names.map((name) => `handler.${name}`)}]\n`;
    const forEach = `for_each = toset(${JSON.stringify(names)})\n`;
    const services = step("all", "service", { name: "${each.key}", ...started }, forEach + notify);
    const handlers = names.map(
      (name) => `handler "${name}" {\nservice {\nname = "${name}"\naction = "restart"\n}\n}\n`,
    );
    await must("systemctl daemon-reload");
    await expectApply(services + handlers.join(""), { reloads: 1, watches: 1 });
    expect((await takeLines("/tmp/starts")).sort()).toEqual(names);
    expect(await listStates("a b c")).toBe("active enabled\n".repeat(3));
    const disabled = names.map((name) => step(name, "service", { name, enabled: false }));
    await expectApply(disabled.join(""), { reloads: 1, watches: 0 });
    expect(await listStates("a b c")).toBe("active disabled\n".repeat(3));
    const stopped = step("all", "service", { name: "${each.key}", running: false }, forEach);
    await expectApply(stopped, { watches: 0 });
    expect(await listStates("a b c")).toBe("inactive disabled\n".repeat(3));
  });

  const kinds = ["service", "systemd_unit"] as const;
  const removeUnits = () =>
    must(`cd /etc/systemd/system; for u in a b c; do systemctl disable --now $u; done
rm -f [abc].service /run/ready; systemctl daemon-reload; systemctl reset-failed`);

  /** Returns separate steps or one loop that start units. For `service`, it installs the units first. */
  async function startAll(kind: string, contents: Record<string, string>, isLoop = false): Promise<string> {
    const entries = Object.entries(contents);
    if (kind === "service") for (const [name, content] of entries) await install(name, content);
    const getSettings = (name: string, content: string) =>
      kind === "service" ? { name, ...started } : { name: `${name}.service`, content, ...started };
    if (!isLoop)
      return entries.map(([name, content]) => step(name, kind, getSettings(name, content))).join("");
    const forEach = `for_each = ${JSON.stringify(contents)}\n`;
    return step("all", kind, getSettings("${each.key}", "${each.value}"), forEach);
  }

  describe.for(kinds)("%s steps that start units", (kind) => {
    beforeEach(removeUnits);
    afterEach(removeUnits);

    test.for(["separate steps", "a loop"])("leave a failed start to a later handler, in %s", async (form) => {
      const needsFile = daemon("/bin/sh -c 'test -e /run/ready && exec /bin/sleep 600'");
      const steps = await startAll(kind, { a: needsFile, b: daemon() }, form === "a loop");
      const repair = step("f", "file", { path: "/run/ready", content: "x" }, "notify = [handler.r]\n");
      const handler = 'handler "r" {\nservice {\nname = "a"\naction = "restart"\n}\n}\n';
      const { failed, output } = await apply(steps + repair + handler);
      expect(failed, output).toEqual([]);
      expect(output).toContain("Start of the service was deferred");
      expect(await listStates("a b")).toBe("active enabled\n".repeat(2));
    });

    test("wait for the watch of the previous step", async () => {
      const database = daemon("/bin/sh -c '/bin/sleep 0.6; touch /run/ready; exec /bin/sleep 600'");
      const application = daemon("/bin/sleep 600\nExecStartPre=/bin/test -e /run/ready");
      await expectApply(await startAll(kind, { a: database, b: application }), { done: ["a", "b"] });
      expect(await takeLines("/tmp/starts")).toEqual(["a", "b"]);
    });

    test("change nothing after a step whose service dies", async () => {
      await install("c", daemon());
      await must("systemctl start c");
      const rival = `[Unit]\nConflicts=c.service\n${daemon()}`;
      const result = await apply(await startAll(kind, { a: daemon(diesLater), b: rival }));
      expect(result, result.output).toMatchObject({ done: [], failed: ["a"] });
      if (kind === "service") expect(result.output).toContain("could not enable and start the service a");
      expect(await takeLines("/tmp/starts")).toEqual(["c", "a"]);
      expect(await must("systemctl is-active c")).toBe("active\n");
    });

    test.for([
      ["fails to start", "/bin/false\nType=notify"],
      ["dies during the watch", diesLater],
      ["dies and is restarted", `${diesLater}\nRestart=on-failure`],
    ] as const)("keep the other instances of a loop running if one %s", async ([, command]) => {
      const contents = { a: daemon(), b: daemon(command), c: daemon() };
      const result = await apply(await startAll(kind, contents, true));
      expect(result, result.output).toMatchObject({ done: ["all", "all"], failed: ["all"] });
      expect(result.output).toMatch(/start the service b\b/);
      expect(await listStates("a c")).toBe("active enabled\n".repeat(2));
      const starts = await takeLines("/tmp/starts");
      expect(starts.filter((name) => name !== "b").sort()).toEqual(["a", "c"]);
    });
  });

  test("a oneshot unit waits for the watch, and the handler of an earlier step runs after the repair", async () => {
    await install("a", daemon());
    await install("b", daemon(diesLater));
    await install("c", daemon("/bin/true\nType=oneshot\nRemainAfterExit=yes"));
    const body = `${step("a", "service", { name: "a", running: true }, "notify = [handler.h]\n")}
${step("b", "service", { name: "b", running: true })}
${step("c", "service", { name: "c", running: true })}
handler "h" {\ncommand { run = "echo handler >>/tmp/starts" }\n}\n`;
    expect(await apply(body)).toMatchObject({ done: ["a"], failed: ["b"] });
    expect(await takeLines("/tmp/starts")).toEqual(["a", "b"]);
    await install("b", daemon());
    await expectApply(body, {});
    expect(await takeLines("/tmp/starts")).toEqual(["b", "c", "handler"]);
    await must("systemctl stop a b c; rm /etc/systemd/system/[abc].service");
  });

  const units = (count: number, more = {}) =>
    loop("systemd_unit", count, { name: "u${each.key}.service", content: daemon(), ...started, ...more });

  test("units are started and removed together, and each edited file is copied first", async () => {
    await expectApply(units(4), { reloads: 1, checks: 1, watches: 1 });
    expect(await listStates("u0 u3")).toBe("active enabled\n".repeat(2));
    await must("cd /etc/systemd/system; for n in 1 3; do echo '# edited' >>u$n.service; done");
    await expectApply(units(0), { reloads: 1 });
    expect(await listStates("u0 u3")).toBe("inactive\n".repeat(2));
    const { output } = await conn3x(directory, "copies");
    expect(output.match(/u\d\.service/g)?.sort(), output).toEqual(["u1.service", "u3.service"]);
  });

  test("drop-ins share their reloads, and a failed removal still reloads the earlier ones", async () => {
    const dropIns = (count: number) =>
      loop("systemd_unit", count, {
        name: "cron.service",
        drop_in: "d${each.key}",
        content: "[Service]\nEnvironment=V${each.key}=1\n",
      });
    const show = () => must("systemctl show --value -p Environment cron");
    await expectApply(dropIns(4), { reloads: 1, checks: 1 });
    expect(await show()).toBe("V0=1 V1=1 V2=1 V3=1\n");
    const file = "/etc/systemd/system/cron.service.d/d3.conf";
    await must(`mount --bind -o ro ${file} ${file}`);
    const { failed, output } = await apply(dropIns(0));
    await must(`umount ${file}`);
    expect([failed.length, await show()], output).toEqual([1, "V3=1\n"]);
    await expectApply(dropIns(4), { reloads: 1 });
    await expectApply(dropIns(0), { reloads: 1 });
    await must("! test -e /etc/systemd/system/cron.service.d");
  });

  test("the units and timers of a user share their reloads", async () => {
    await must("useradd -m app");
    const scope = { user_scope: "app" };
    const body = (count: number) =>
      units(count, { ...scope, content: daemon(undefined, "default") }) + timers(count, "daily", scope);
    const list =
      "runuser -u app -- env XDG_RUNTIME_DIR=/run/user/$(id -u app) systemctl --user list-units --no-legend --state=active 'u?.*' 't?.*' | wc -l";
    // The first unit starts the user's manager.
    await expectApply(body(1), {});
    await expectApply(body(5), { reloads: 2, checks: 2, watches: 1 });
    expect(await must(list)).toBe("10\n");
    await expectApply(body(0), { reloads: 2 });
    expect(await must(`${list}; find /home/app/.config -name '[ut][0-9].*'`)).toBe("0\n");
  });

  const tofu = findEngines().find(({ name }) => name === "tofu");
  test.skipIf(!tofu)("the instances of a loop share their reloads under OpenTofu", async () => {
    const engine = `-engine=${tofu!.program}`;
    const created = await expectApply(units(8) + timers(8, "daily"), {}, engine);
    expect(await listStates("u7 t7.timer")).toBe("active enabled\n".repeat(2));
    const removed = await expectApply(units(0) + timers(0, "daily"), {}, engine);
    await must("! ls /etc/systemd/system/[ut][0-7].*");
    // The requests arrive separately, so a loop can need several batches.
    expect(Math.max(created.reloads, removed.reloads)).toBeLessThanOrEqual(10);
  });
});
