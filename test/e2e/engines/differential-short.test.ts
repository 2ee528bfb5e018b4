/**
 * Runs short scenarios with every installed engine on the same hosts. The output, the hosts and the state must be
 * identical. `differential.test.ts` runs the long scenario.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { copyIds } from "../../support/copy-ids.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { maskRevisions, readComparableState } from "./comparable-state.ts";
import { type ScenarioPhase, type ShortScenario, shortScenarios } from "./short-scenarios.ts";

describeLab("conn3x -engine, short scenarios", () => {
  const lab = labHosts(2);
  const engines = findEngines();
  const circuit = (story: ShortScenario, scene: ScenarioPhase): string =>
    renderCircuit(story, scene).replace(/\bWEB(\d)\b/g, (_, host) => lab.hosts[Number(host) - 1]!.address);
  const hostsOf = ({ hosts = 2 }: ShortScenario) => lab.hosts.slice(0, hosts);
  const renderCircuit = (
    story: ShortScenario,
    { steps, circuit: more = story.circuit ?? "" }: ScenarioPhase,
  ) => `
provider "conn3x" {
  ssh {
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
    connect_timeout  = 3
  }
}

circuit "web" {
  hosts = {
${hostsOf(story)
  .map(({ address }, i) => `    web${i + 1} = "${address}"`)
  .join("\n")}
  }
  ${more}
  ssh {
    user = "deploy"
  }
${steps}}
`;
  const snapshotScript =
    "cd /srv/case && find . -type f -o -type l | sort | while read -r f; do stat -c '%N %a %U' $f; cat $f; echo; done";

  async function runScenario(story: ShortScenario, options: readonly string[]) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-story-"));
    const records = [];
    const hosts = hostsOf(story);
    const onAll = (command: string) => Promise.all(hosts.map((host) => host.must(command)));
    try {
      await onAll(`rm -rf /srv/case; { ${story.clear ?? ":"}; } >&2`);
      for (const [name, text] of Object.entries(story.files ?? {}))
        writeFileSync(join(directory, name), text);
      for (const scene of story.phases) {
        writeFileSync(join(directory, "main.circuit.hcl"), circuit(story, scene));
        if (scene.before !== undefined) await onAll(scene.before);
        const down = hosts.filter((_, i) => scene.down?.includes(`web${i + 1}`));
        await Promise.all(down.map((host) => host.cut()));
        const command = scene.command ?? ["apply", "-auto-approve", "-format=resources", "-expand"];
        const { status, output } = await conn3x(directory, ...command, ...options);
        await Promise.all(down.map((host) => host.mend()));
        const unreadHosts = options.length === 0 ? [] : (scene.down ?? []);
        records.push({
          status,
          shown: scene.outputDiffers ? [] : normalizeOutput(output),
          hosts: await Promise.all(
            hosts.map(
              async (host) => (await host.exec(`${snapshotScript}; ${story.snapshotScript ?? ":"}`)).stdout,
            ),
          ),
          state: scene.stateDiffers
            ? undefined
            : readComparableState(directory, (encoded = "", host = "") =>
                normalizePrivateData(encoded, unreadHosts.includes(host)),
              ),
        });
      }
      return records;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }

  describe.each(shortScenarios.map((story) => [story.name, story] as const))("%s", (_, story) => {
    test.skipIf(engines.length === 0)("is the same with every engine", { timeout: 600_000 }, async () => {
      const embedded = await runScenario(story, []);
      for (const { program, name } of engines) {
        const other = await runScenario(story, [`-engine=${program}`]);
        for (const [scene, record] of embedded.entries())
          expect.soft(other[scene], `${name}, scene ${scene + 1}`).toEqual(record);
      }
    });
  });
});

/** Only an external engine skips the handlers of healthy hosts. `blocked-handlers.test.ts` tests the note about that. */
const skippedHostsNote = "Handlers are also pending on ";

/**
 * Splits the output into sorted paragraphs and drops progress lines, whose timing differs between engines. Sorting is
 * necessary because external engines do not report the order of steps that are no longer configured.
 */
const normalizeOutput = (output: string): readonly string[] =>
  maskRevisions(output)
    .replace(copyIds, "COPY")
    .trim()
    .replace(
      /^(?:Reading the hosts\.\.\.|\S+(?: \/ \S+)*(?: on [^:\n]+)?(?: \(old object\))?: (?:[\w ]+\.\.\.|.* after [\d.]+m?s.*|Not applied: .*))$/gm,
      "",
    )
    .split(/\n{2,}/)
    .map((paragraph) => paragraph.trim())
    .filter((paragraph) => !paragraph.startsWith(skippedHostsNote))
    .sort();

/**
 * Decodes an instance's private data and masks the hashes of secrets, which are salted.
 *
 * @param mayBeUnread Whether an external engine failed to refresh the instance. The data may then record that the stored
 * login failed. The embedded engine has no such record, because it refreshes with the configured login.
 */
function normalizePrivateData(encoded: string, mayBeUnread: boolean): string {
  const text = Buffer.from(encoded, "base64")
    .toString()
    .replace(/"scrypt:[^"]*"/g, '"scrypt"');
  return mayBeUnread ? text.replace(',"unread":true', "") : text;
}
