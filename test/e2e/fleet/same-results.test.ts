/** Compares sharded runs with a single process, with real step kinds, PostgreSQL and lab hosts. */
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import {
  renderCircuit as circuit,
  compareResults,
  createTwins,
  hasPostgres,
  renderStep as step,
  useTwinServers,
} from "./twin-fixture.ts";
import { patiently } from "./worker-fixture.ts";

const longTest = { timeout: 300_000 };

const notify = "notify = [handler.restart]";
const restart = step("restart", "service", 'name = "lab-web" ; action = "restart"', "", "handler");
const file = (name: string, path: string, content: string, more = "") =>
  step(name, "file", `path = "${path}" ; content = "${content}\\n"`, more);
const command = (name: string, run: string, more = "") => step(name, "command", `run = "${run}"`, more);
/** Hosts wait for each other before and after a command, so the steps around it are in different stages. */
const barrier = (name: string, trigger = "") =>
  step(name, "command", `run = "true" ; triggers = { value = "${trigger}" }`);
/** Marks its start on the host, and waits until the test creates `/srv/open`. */
const gate = command("gate", "touch /srv/at-gate; until [ -e /srv/open ]; do sleep 0.1; done");

async function countAtGate(forBoth: Awaited<ReturnType<typeof createTwins>>["forBoth"]): Promise<number> {
  const hosts = (await forBoth((twin) => Object.values(twin.hosts))).flat();
  return hosts.filter(({ rootDirectory }) => existsSync(join(rootDirectory, "srv/at-gate"))).length;
}

const listTree = (path: string) =>
  `find ${path} -printf '%p %m %u\\n' | sort; find ${path} -type f | sort | xargs -r cat`;
const keyData = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh";

describeLab("a sharded run", () => {
  describe.skipIf(!hasPostgres)("has the results of a single process", () => {
    const servers = useTwinServers();

    test("when later stages depend on started services, delivered files and created directories", async () => {
      const { write, apply, run, inspect } = await createTwins(servers);
      const render = (version: string) =>
        circuit(
          "web",
          file("base", "/srv/stages/a/base", version) +
            barrier("wait", version) +
            step("edit", "line", 'path = "/srv/stages/a/base" ; line = "edited"') +
            file("second", "/srv/stages/a/b/second", "second") +
            file("config", "/etc/lab-web/config", version, notify) +
            step("service", "service", 'name = "lab-web" ; running = true') +
            restart,
        );
      const readHosts = () => inspect("cat /run/lab-web/log /srv/stages/a/base | xargs");
      write(render("one"));
      await apply();
      expect(await readHosts()).toEqual(["started one edited", "started one edited", ""]);
      write(render("two"));
      await apply();
      expect((await readHosts())[1]).toBe("started stopped started two edited");
      await run("destroy -auto-approve");
      expect(await inspect("ls -d /srv/stages")).toEqual(["", "", ""]);
    });

    test("when two shards edit one file on a load balancer", async () => {
      const { write, apply, run, inspect } = await createTwins(servers);
      const onBalancer = "run_on = local.hosts.lb";
      const render = (hosts?: string, more = "") =>
        circuit(
          "web",
          file("own", "/srv/pool/hosts/${host.name}", "up", onBalancer) +
            step("member", "line", 'path = "/srv/members" ; line = "server ${host.name}"', onBalancer) +
            step("common", "line", 'path = "/srv/members" ; line = "balance"', onBalancer) +
            more,
          hosts,
        );
      await inspect(": > /srv/members");
      const readBalancer = async () => (await inspect("(sort /srv/members; ls /srv/pool/hosts) | xargs"))[2];
      write(render());
      await apply("", 0, "Plan:");
      expect(await readBalancer()).toBe("balance server web1 server web2 web1 web2");
      write(render(undefined, file("conflict", "/srv/pool/leader", "${host.name}", onBalancer)));
      await run("plan", 1);
      write(render("{ web2 = local.hosts.web2 }"));
      expect(await apply()).not.toContain("moved {");
      expect(await readBalancer()).toBe("balance server web2 web2");
      await run("destroy -auto-approve");
      expect(await inspect("cat /srv/members; ls -d /srv/pool")).toEqual(["", "", ""]);
    });

    test("when objects move between steps", longTest, async () => {
      const { write, apply, run, inspect } = await createTwins(servers);
      const user = step("user", "user", 'name = "alice"');
      const key = (name: string) => step(name, "authorized_key", `user = "alice" ; key = "${keyData} a"`);
      const directory = (name: string) => step(name, "directory", 'path = "/srv/moving/d"');
      const readHosts = () => inspect(`cat /home/alice/.ssh/authorized_keys; ${listTree("/srv/moving")}`);
      const first = user + key("old") + directory("one") + file("f", "/srv/moving/d/f", "f");
      write(circuit("web", first + barrier("wait") + directory("two") + key("twin")));
      await apply();
      await readHosts();
      const second = user + barrier("wait", "2") + key("new") + file("g", "/srv/moving/d/f", "g");
      write(circuit("web", second + directory("two")));
      await apply("", 0, "Plan:");
      expect((await readHosts())[0]).toContain(keyData);
      write(circuit("web", user) + circuit("other", key("new") + file("g", "/srv/moving/d/f", "g")));
      await apply("", 0, "Plan:");
      expect((await readHosts())[0]).toContain(keyData);
      await run("destroy -auto-approve");
      await readHosts();
    });

    test("with data sources, references between hosts, outputs and checks", async () => {
      const { write, apply, run, inspect } = await createTwins(servers);
      const data = (name: string, path: string, more = "") => `data "conn3x_file" "${name}" {
        path = "${path}"
        ssh = {
          address = local.hosts.web2.address
          host_key = local.hosts.web2.host_key
          user = "deploy"
          private_key_file = local.key_file
          agent = false
        }
        ${more}
      }\n`;
      write(
        `variable "hosts" {}\nvariable "key_file" {}\n${data("early", "/etc/debian_version").replaceAll("local.", "var.")}output "size" { value = data.conn3x_file.early.size }\n`,
        "reader/main.tf",
      );
      write(`module "reader" {\nsource = "./reader"\nhosts = local.hosts\nkey_file = local.key_file\n}\n${data("late", "/srv/data/token", "depends_on = [conn3x_file.web__token_file]")}
        ${circuit(
          "web",
          command("token", "echo token-${host.name}") +
            command("once", "echo once", "run_once = true") +
            file("token_file", "/srv/data/token", "${step.token.stdout} ${module.reader.size}") +
            file("os", "/srv/data/os", "${host.facts.os.family} ${step.once.stdout}"),
        )}
        ${circuit("lb", file("all", "/srv/data/all", '${data.conn3x_file.late.content} ${jsonencode(conn3x_command.web__token["web1"].stdout)}'), "{ lb = local.hosts.lb }")}
        output "late" { value = data.conn3x_file.late.content }
        output "tokens" { value = { for name, one in conn3x_command.web__token : name => one.stdout } }
        check "tokens" {
          assert {
            condition = conn3x_command.web__token["web2"].stdout == "other"
            error_message = "Unexpected token."
          }
        }`);
      await apply();
      expect((await inspect(listTree("/srv/data")))[2]).toContain("token-web2");
      await run("output -json");
      await apply();
      await inspect("chmod 600 /srv/data/token");
      await apply('-replace=conn3x_command.web__token["web2"]', 1);
      await inspect("chmod 644 /srv/data/token");
      await run("destroy -auto-approve");
    });

    test("with failures, drift, selections and JSON output", longTest, async () => {
      const { write, apply, run, inspect, forBoth } = await createTwins(servers);
      write(
        circuit(
          "web",
          file("config", "/etc/lab-web/config", "failures", notify) +
            command("ignored", "echo no >&2; exit 3", "ignore_errors = true") +
            command("fails", "test ${host.name} = web1 -o -e /srv/mended") +
            file("last", "/srv/failures/last", "last") +
            restart,
        ),
      );
      await run("plan -json");
      await apply("", 1);
      await inspect("touch /srv/mended");
      await apply("-limit web2");
      await forBoth(({ hosts }) => hosts.web2.must("echo edited > /srv/failures/last"));
      await run("drift", 2);
      await run("drift -json", 2);
      await apply("-refresh-only");
      await apply("-json");
      await run("destroy -auto-approve -limit web1", 0, "Destroy complete");
      await run("destroy -auto-approve");
      await inspect(`rm /srv/mended; ${listTree("/srv/failures")}`);
    });

    test("with secrets in a file that another shard edits", async () => {
      const { write, start, forBoth, inspect, dumpBackend, compareStates } = await createTwins(servers);
      await inspect(
        "rm -f /srv/open /srv/at-gate; echo url=http://hunter22@db > /srv/url; chmod 644 /srv/url",
      );
      const secret = step(
        "url",
        "file",
        'path = "/srv/url" ; mode = "0644" ; secret_content = "url=http://hunter22@db\\n"',
      );
      const edit = step(
        "tls",
        "replace",
        'path = "/srv/url" ; regexp = "http:" ; replacement = "https:"',
        'run_on = "lb"',
      );
      const own = step("own", "file", 'path = "/srv/own-secret" ; secret_content = "own-hunter22"');
      write(
        circuit("lb", secret, "{ lb = local.hosts.lb }") +
          circuit("web", `depends_on = [circuit.lb]\n${edit}${own}${gate}`, "{ web1 = local.hosts.web1 }"),
      );
      const applied = forBoth((twin) => start(twin, "apply -auto-approve -expand").ended);
      await Promise.race([applied, expect.poll(() => countAtGate(forBoth), patiently).toBe(2)]);
      const stored = dumpBackend();
      await inspect("touch /srv/open");
      expect.soft(compareResults(await applied, 0)).not.toContain("hunter22");
      expect(stored).toMatch(/runs\/\w+\/blobs\/\S+\n.*\/srv\/own-secret/);
      expect.soft(stored.match(/.{0,80}hunter22/g)).toBeNull();
      await compareStates();
      await inspect("cat /srv/url /srv/own-secret");
    });

    test("when a command prints the secrets of earlier stages", async () => {
      const { write, start, forBoth, compareStates } = await createTwins(servers);
      const steps =
        step("hidden", "file", 'path = "/srv/printed/a" ; secret_content = "write-only-hunter22"') +
        step(
          "marked",
          "file",
          'path = "/srv/printed/b" ; mode = "0600" ; content = sensitive("marked-hunter22")',
        ) +
        step("given", "file", 'path = "/srv/printed/c" ; mode = "0600" ; content = var.token') +
        command("print", "grep -h . /srv/printed/* >&2; false");
      write(`variable "token" {\nsensitive = true\n}\n${circuit("web", steps)}`);
      const [single, sharded] = await forBoth(
        (twin) => start(twin, "apply -auto-approve -expand -var=token=variable-hunter22").ended,
      );
      // The output of a shard is stored before it is printed, so the advice for seeing it unmasked differs.
      const advice = /To see the masked output,.*?-show-sensitive(\sfor\sit)?\./gs;
      expect(single.output).toContain("To see the masked output, use -show-sensitive.");
      expect(sharded.output).toContain("To see the masked output, run the command on the host.");
      const output = compareResults(
        [
          { ...single, output: single.output.replace(advice, "") },
          { ...sharded, output: sharded.output.replace(advice, "") },
        ],
        1,
      );
      expect(output).toContain("(sensitive value)");
      expect(output).not.toContain("hunter22");
      await compareStates();
    });

    test("when the key needs a passphrase", longTest, async () => {
      const { write, start, forBoth } = await createTwins(servers);
      write(circuit("web", barrier("one") + barrier("two")).replace("local.key_file", '"./locked"'));
      const prompts = await forBoth(async (twin) => {
        const key = join(twin.directory, "locked");
        copyFileSync(servers.lab.lab.keyFile, key);
        execFileSync("ssh-keygen", ["-q", "-p", "-a", "1", "-P", "", "-N", "key phrase", "-f", key]);
        const { child, printed, ended } = start(twin, "apply -auto-approve", true);
        let answered = 0;
        child.stdout.on("data", () => {
          for (; answered < printed.stdout.split("Enter passphrase").length - 1; answered++)
            child.stdin.write("key phrase\r");
        });
        expect(await ended).toMatchObject({ status: 0 });
        return answered;
      });
      expect(prompts).toEqual([1, 1]);
    });

    test("after Ctrl-C", longTest, async () => {
      const { write, start, forBoth, inspect, apply, compareStates } = await createTwins(servers);
      write(
        circuit(
          "web",
          file("config", "/etc/lab-web/config", "interrupted", notify) + gate + barrier("last") + restart,
        ),
      );
      await inspect("rm -f /srv/open /srv/at-gate");
      const runs = await forBoth((twin) => start(twin, "apply -auto-approve"));
      await expect.poll(() => countAtGate(forBoth), patiently).toBe(4);
      for (const { child, printed } of runs) {
        child.kill("SIGINT");
        await expect.poll(() => printed.stdout + printed.stderr, patiently).toMatch(/Stopping after/);
      }
      await inspect("touch /srv/open");
      compareResults(await Promise.all([runs[0].ended, runs[1].ended]), 1, "HOSTS");
      await compareStates();
      await apply();
      expect((await inspect("cat /run/lab-web/served"))[0]).toBe("interrupted");
    });

    test("when steps follow a reboot", longTest, async () => {
      const { write, apply, inspect } = await createTwins(servers);
      write(
        circuit(
          "web",
          file("config", "/etc/lab-web/config", "boot", notify) +
            step("service", "service", 'name = "lab-web" ; running = true ; enabled = true') +
            step("boot", "reboot", "triggers = { config = step.config.revision }") +
            file("after", "/srv/after-boot", "after") +
            restart,
        ),
      );
      await apply();
      expect((await inspect("cat /run/lab-web/served /srv/after-boot | xargs"))[0]).toBe("boot after");
    });

    // This test comes last, because the hosts no longer accept the configured login afterwards.
    test("when steps of several shards follow a new SSH port and a new host key", async () => {
      const { write, run, inspect, forBoth } = await createTwins(servers);
      await forBoth(async ({ hosts: { web1 }, directory }) => {
        const create = "ssh-keygen -q -t ed25519 -N '' -f /root/new && rm /etc/ssh/ssh_host_ed25519_key.pub";
        writeFileSync(join(directory, "key"), await web1.must(`${create} && cat /root/new`));
      });
      const port = step("port", "sshd", 'name = "port" ; settings = { Port = 2222 }');
      const key = step(
        "key",
        "file",
        'path = "/etc/ssh/ssh_host_ed25519_key" ; secret_content = file("key") ; mode = "0600"',
      );
      const after = (name: string, more = "") => command(name, `echo ${name} >> /srv/logins`, more);
      write(
        circuit("lb", port + after("own"), "{ lb = local.hosts.lb }") +
          circuit(
            "web",
            `depends_on = [circuit.lb]\n${key}${after("visitor", 'run_on = "lb"')}`,
            "{ web1 = local.hosts.web1 }",
          ) +
          circuit("all", `depends_on = [circuit.web]\n${after("last")}`, "local.hosts"),
      );
      await run("apply -auto-approve");
      expect(await inspect("xargs < /srv/logins")).toEqual(["last", "last", "own visitor last"]);
    });
  });
});
