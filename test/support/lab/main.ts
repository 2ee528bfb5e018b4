/** @module The `npm run lab` command, which manages a lab for interactive use. */
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { checkLabRequirements, checkVmRequirements } from "./available.ts";
import type { LabHost } from "./host.ts";
import { attachLab, type Lab, openLab, removeLab, resolveLabNames } from "./lab.ts";
import { type ProfileName, profileNames } from "./profiles.ts";
import { LabError } from "./run.ts";
import { attachVm, removeVm, startVm } from "./vm/vm.ts";

const log = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

function attachRunningLab(): Lab {
  const { directory } = resolveLabNames({});
  if (!existsSync(join(directory, "lab.json")))
    throw new LabError("no lab is running. Start one with `npm run lab -- up 2`.");
  return attachLab(directory);
}

/**
 * Converts the arguments of `up` to host names. A single number is a count, so `["3"]` returns web1, web2 and web3.
 *
 * @throws LabError if the count is not a positive integer
 */
function hostNames(words: readonly string[]): readonly string[] {
  const count = words.length === 1 ? Number(words[0]) : Number.NaN;
  if (Number.isNaN(count)) return words.length === 0 ? ["web1", "web2"] : words;
  if (!Number.isInteger(count) || count < 1)
    throw new LabError(`the number of hosts must be a positive integer, but got ${words[0]}`);
  return Array.from({ length: count }, (_, position) => `web${position + 1}`);
}

/** Returns the `hosts` and `ssh` settings with which a circuit reaches the given hosts. */
function circuitSnippet(lab: Lab, hosts: readonly LabHost[]): string {
  const width = Math.max(...hosts.map(({ name }) => name.length));
  const lines = hosts.map(({ name, address }) => `    ${name.padEnd(width)} = "${address}"`);
  return `  hosts = {
${lines.join("\n")}
  }

  ssh {
    user             = "deploy"
    private_key_file = "${lab.keyFile}"
    known_hosts_file = "${lab.knownHostsFile}"
    become           = true
  }
`;
}

async function up(words: readonly string[], options: { peers?: true; profile?: ProfileName }): Promise<void> {
  const started = Date.now();
  const lab = await openLab({ ...options, log });
  const hosts = await lab.up(hostNames(words), options.profile);
  const seconds = ((Date.now() - started) / 1000).toFixed(1);
  log(`${hosts.length} host(s) ready after ${seconds} s. Add these settings to a circuit:\n`);
  process.stdout.write(circuitSnippet(lab, hosts));
  log(
    `\nTo log in, run "npm run lab -- ssh ${hosts[0]?.name}" or "ssh -F ${lab.sshConfigFile} ${hosts[0]?.name}".`,
  );
}

function status(): void {
  const lab = attachRunningLab();
  for (const host of lab.hosts()) {
    process.stdout.write(
      `${host.name}\t${host.address}\t${host.isRunning() ? "running" : "down"}\t${host.profile}\n`,
    );
  }
}

/** Runs a program attached to the terminal and returns its exit status. */
function runInteractively(program: string, args: readonly string[]): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: "inherit" });
    child.on("error", reject);
    child.on("exit", (code) => resolve(code ?? 1));
  });
}

async function ssh(name: string, command: readonly string[]): Promise<void> {
  const lab = attachRunningLab();
  process.exitCode = await runInteractively("ssh", [
    "-F",
    lab.sshConfigFile,
    lab.host(name).name,
    ...command,
  ]);
}

async function exec(name: string, command: readonly string[]): Promise<void> {
  const result = await attachRunningLab().host(name).exec(command.join(" "));
  process.stdout.write(result.stdout);
  process.stderr.write(result.stderr);
  process.exitCode = result.status;
}

async function vmUp(options: { selinux?: true }): Promise<void> {
  const vm = await startVm(resolveLabNames({}), options.selinux ? "selinux" : "apparmor", log);
  log(`${vm.name} is ready. Add these settings to a circuit:\n`);
  process.stdout.write(`  hosts = {
    ${vm.name} = { address = "${vm.address}", port = ${vm.port}, host_key = "${vm.hostKey}" }
  }

  ssh {
    user             = "deploy"
    private_key_file = "${vm.keyFile}"
    become           = true
  }
`);
  log('\nTo log in, run "npm run lab -- vm ssh".');
}

function addVmCommands(vm: Command): void {
  const running = () => attachVm(resolveLabNames({}));
  vm.command("up")
    .description("start a clean virtual machine, replacing the current one")
    .option("--selinux", "use SELinux instead of AppArmor")
    .action(vmUp);
  vm.command("ssh [command...]")
    .description("log in as root")
    .allowUnknownOption()
    .action(async (command: readonly string[]) => {
      process.exitCode = await runInteractively("ssh", [...running().sshArguments("root"), ...command]);
    });
  vm.command("reboot").action(() => running().reboot());
  vm.command("down")
    .description("stop and remove the virtual machine")
    .action(() => removeVm(resolveLabNames({})));
}

/** The `LabHost` methods without arguments that are offered as subcommands. */
const hostActions = ["start", "stop", "reboot", "reset", "freeze", "thaw", "cut", "mend"] as const;

function program(): Command {
  const command = new Command("lab").description(
    "Runs local Debian hosts for trying out Conn3x. Requires root on Linux. See test/support/lab/README.md.",
  );
  command
    .command("up [hosts...]")
    .description("start hosts, given as a count (web1, web2, ...) or as names")
    .option("--peers", "install Python on new hosts, for benchmarking other tools")
    .addOption(
      new Option("--profile <name>", "the Debian release and programs of new hosts")
        .choices(profileNames)
        .conflicts("peers"),
    )
    .action(up);
  command
    .command("down")
    .description("stop all hosts and remove the lab")
    .action(() => removeLab(resolveLabNames({})));
  command.command("status").description("list the hosts").action(status);
  command.command("ssh <host> [command...]").description("log in as deploy").allowUnknownOption().action(ssh);
  command.command("exec <host> <command...>").description("run a command as root without SSH").action(exec);
  for (const method of hostActions) {
    command.command(`${method} <host>`).action((name: string) => attachRunningLab().host(name)[method]());
  }
  addVmCommands(command.command("vm").description("manage a virtual machine with its own kernel"));
  return command;
}

async function main(): Promise<void> {
  const why = process.argv[2] === "vm" ? checkVmRequirements() : checkLabRequirements();
  if (why !== undefined) throw new LabError(why);
  await program().parseAsync();
}

main().catch((error: unknown) => {
  log(
    error instanceof LabError
      ? `lab: ${error.message}`
      : String(error instanceof Error ? error.stack : error),
  );
  process.exitCode = 1;
});
