/**
 * @module Plants a different ephemeral secret in every write-only setting, and searches for it in output, logs, states, journals,
 * history, saved plans, temporary files and argument lists, on the controller and on the host.
 */
import { randomBytes } from "node:crypto";
import { beforeAll, describe, expect, test } from "vitest";
import type { Runner } from "../../engines/apply-with.ts";
import { findEngines } from "../../engines/engine.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import { findLeaks } from "../../support/secret-traces.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import type { PlantedCase, PlantedGroup } from "./planted-cases.ts";
import { type EngineUse, filterTrace, traceOptions, traceProject } from "./traced-project.ts";

const getKey = ({ kind }: PlantedCase, setting: string): string => `${kind}.${setting}`;

/** Returns a new secret for each write-only setting. The slash makes its URL encoding differ. */
const generateSecrets = ({ cases }: PlantedGroup): Readonly<Record<string, string>> =>
  Object.fromEntries(
    cases.flatMap((one) =>
      Object.keys(one.secrets).map((name) => [
        getKey(one, name),
        `Pl4nted/${randomBytes(8).toString("hex")}`,
      ]),
    ),
  );

function renderCase(one: PlantedCase, index: number): string {
  const secrets = Object.entries(one.secrets).map(
    ([name, value]) =>
      `${name} = ${value.replace("SECRET", () => `\${var.secrets["${getKey(one, name)}"]}`)}`,
  );
  const block = step(`s${index}`, one.kind.replace(/_action$/, ""), [one.settings, ...secrets].join("; "));
  if (!one.kind.endsWith("_action")) return block;
  return `step "notifier" {\nnotify = [handler.s${index}]\ncommand {\nrun = "true"\n}\n}\n${block.replace("step", "handler")}`;
}

const variable = 'variable "secrets" {\ntype = map(string)\nephemeral = true\n}';

function listEngineUses(runner: Runner): readonly (readonly [title: string, use: EngineUse])[] {
  if (runner === "embedded") return [["the embedded engine", { program: "embedded", isDirect: false }]];
  const isDirect = runner === "plain";
  return findEngines().map(({ name, program }) => [
    isDirect ? `plain ${name}` : `-engine=${name}`,
    { program, isDirect },
  ]);
}

/** Defines a test for each group and each of its runners. Call it inside `describeLab`. */
export function definePlantedTests(...runs: readonly (readonly [PlantedGroup, ...Runner[]])[]): void {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0].must(`set -e\n${script}`);
  const canary = "printf Can4ry-file >/tmp/canary; rm /tmp/canary; /bin/true Can4ry-argument";

  /** Runs `work` while strace follows all new SSH sessions, and returns the trace. */
  async function traceHost(work: () => Promise<void>): Promise<string> {
    await must(`pid=$(systemctl show -P MainPID ssh)
systemd-run -q --collect --unit=trace strace ${traceOptions} -o /srv/trace -p "$pid"
while grep -q '^TracerPid:.0$' /proc/$pid/status; do sleep 0.05; done`);
    await work().finally(() => must("systemctl stop trace"));
    return must("cat /srv/trace; rm /srv/trace");
  }

  async function checkGroup(group: PlantedGroup, use: EngineUse): Promise<void> {
    const steps =
      group.cases.map(renderCase).join("") +
      step("canary", "command", `run = "${canary.replaceAll(";", " &&")}"`);
    const { directory } = createCircuitFixture(lab, steps, variable);
    const { evidence, compile, run } = traceProject(directory, use);
    const [first, second] = [generateSecrets(group), generateSecrets(group)];
    const runHooks = (hook: "prepare" | "proof", secrets: typeof first) =>
      must(group.cases.map((one) => one[hook]?.((name) => secrets[getKey(one, name)]!) ?? "").join("\n"));
    const runAll = async (secrets: typeof first, ...commandLines: readonly string[]) => {
      await runHooks("prepare", secrets);
      for (const line of commandLines) await run(line, { TF_VAR_secrets: JSON.stringify(secrets) });
    };

    // A destroy keeps unpacked archives and releases. The next engine would adopt them without a download.
    await must("rm -rf /srv/fetched");
    if (use.isDirect) await compile();
    const trace = await traceHost(async () => {
      await runAll(first, "plan -out=saved", "show -json saved", "apply saved");
      await runHooks("proof", first);
      const received = new Map([["host", await must("find /srv/planted -type f -exec cat {} +")]]);
      const missing = group.cases
        .flatMap((one) => (one.proof ? [] : Object.keys(one.secrets).map((name) => getKey(one, name))))
        .filter((key) => findLeaks(received, { [key]: first[key]! }).length === 0);
      expect(missing, "These secrets did not reach the host.").toEqual([]);
      await runAll(second, "apply -auto-approve");
      await runHooks("proof", second);
      await runAll(second, "destroy -auto-approve");
    });

    const isStore = (path: string) => path.startsWith("/srv/planted/") || group.stores?.test(path) === true;
    const onHost = filterTrace(trace, isStore);
    evidence.set("the trace of the host", onHost);
    evidence.set(
      "the logs and temporary files of the host",
      await must(`journalctl -o export; find /tmp /var/tmp /dev/shm /root /home /var/log -path /var/log/journal -prune -o -type f -exec cat {} +
find /srv/planted -name '.*' -type f -exec cat {} +`),
    );
    // The search must be able to find a deleted file, an argument, and the files that the engine writes.
    expect(onHost).toMatch(/write\(\d+<\/tmp\/canary>, "Can4ry-file/);
    expect(onHost).toContain('["/bin/true", "Can4ry-argument"]');
    const origins = findLeaks(evidence, { canary: "Can4ry-argument" })
      .map((leak) => leak.split("\n")[0])
      .join("\n");
    for (const origin of ["/saved after", "/terraform.tfstate after", "the trace of", "the output of"])
      expect(origins).toContain(origin);
    const log = use.isDirect ? "/engine.log after" : "/logs-";
    expect([...evidence].some(([origin, text]) => origin.includes(log) && text !== "")).toBe(true);
    expect([first, second].flatMap((secrets) => findLeaks(evidence, secrets))).toEqual([]);
  }

  for (const [group, ...runners] of runs)
    describe(group.name, { timeout: 900_000 }, () => {
      if (group.profile) lab.useProfile(group.profile);
      beforeAll(async () => {
        await must(`apt-get install -qy strace; mkdir -p /srv/planted\n${group.setUp}`);
      }, 500_000);
      for (const [title, use] of runners.flatMap(listEngineUses))
        test(`leave no trace with ${title}`, () => checkGroup(group, use));
    });
}
