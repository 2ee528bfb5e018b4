/** Tests that this build reads the states of earlier releases, and refuses those of later ones. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { isFromPlugin, kinds } from "../../../src/resources/index.ts";
import {
  compatibilityDirectory,
  listFrozenReleases,
  listPlannedChanges,
  precedesDefaultRestore,
  precedesMigrationScope,
  unpackRelease,
} from "../../compatibility/frozen-releases.ts";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { findTestProgram } from "../programs.ts";

/** The plan of an `ansible` step loads its role. */
const ansible = findTestProgram("ansible-playbook");

let program: Program;
beforeAll(async () => {
  program = await bundleReusedProgram();
});

function openRelease(release: string): string {
  const directory = unpackRelease(release, "HostName 127.0.0.1\nPort 1\n");
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test.skipIf(ansible === undefined).each(listFrozenReleases())(
  "the state of %s has no change other than its pending handler and the links for the default restore",
  async (release) => {
    const cwd = openRelease(release);
    const options = {
      cwd,
      env: {
        PATH: [dirname(ansible!), process.env.PATH].join(delimiter),
        ANSIBLE_HOME: join(cwd, ".ansible"),
      },
    };
    const { status, stdout } = await program.run(["plan", "-refresh=false", "-json"], options);
    expect(status, stdout).toBe(0);
    const commands = [
      'conn3x_command.web__command["web1"]',
      'conn3x_command_action.web__idle["web1"]',
      'conn3x_command_action.web__shop["web1"]',
      'conn3x_custom.db__custom["db1"]',
      ...(release === "968b6da04" ? [] : ['conn3x_ansible.db__ansible["db1"]']),
    ];
    const withMigrationScope = precedesMigrationScope(release) ? commands : [];
    const withRestoreName = precedesDefaultRestore(release)
      ? ['conn3x_file.db__config["db1"]', 'conn3x_service_action.db__restart["db1"]']
      : [];
    expect(listPlannedChanges(stdout)).toEqual([
      'create conn3x_command_action.web__queue["web1"]',
      ...[...withMigrationScope, ...withRestoreName].map((address) => `update ${address}`).sort(),
    ]);
    const count = withMigrationScope.length + withRestoreName.length;
    const text = await program.run(["plan", "-refresh=false"], options);
    const [, reported = "0"] =
      /Plan: .*?(\d+) to update in the state only/.exec(text.stdout.replace(/\s+/g, " ")) ?? [];
    expect([text.status, Number(reported)], text.stdout).toEqual([0, count]);
  },
);

test("the configuration for the next release has every kind", async () => {
  const directory = openRelease(listFrozenReleases()[0]!);
  cpSync(join(compatibilityDirectory, "configuration"), directory, { recursive: true });
  expect(await program.run(["compile"], { cwd: directory })).toMatchObject({ status: 0 });
  const compiled = readdirSync(directory)
    .filter((name) => name.endsWith(".tf"))
    .map((name) => readFileSync(join(directory, name), "utf8"))
    .join("");
  const builtIn = [...kinds.values()].filter((kind) => !isFromPlugin(kind));
  expect(builtIn.map(({ type }) => type).filter((type) => !compiled.includes(`resource "${type}"`))).toEqual(
    [],
  );
});

test.each([
  "plan",
  "apply -auto-approve",
  "destroy -auto-approve",
  "drift",
  "show -json",
  "state rm conn3x_file.web__shop",
])("%s refuses the state of a later release with one error, and leaves it unchanged", async (command) => {
  const directory = openRelease(listFrozenReleases()[0]!);
  const file = join(directory, "terraform.tfstate");
  const state = readFileSync(file, "utf8").replace(/"schema_version": ?[1-9]\d*/g, '"schema_version":999');
  writeFileSync(file, state);
  const { status, stderr } = await program.run(command.split(" "), { cwd: directory });
  expect(status).toBe(1);
  expect(stderr.match(/Error: .*/g)).toEqual(["Error: State from a newer version of Conn3x"]);
  expect(readFileSync(file, "utf8")).toBe(state);
});
