/** `container_host` with quadlets. Debian 12's Podman has none, so conda-forge's takes its place: `.ci/run --all` fetches it. */
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { type Edits, exhaustive, storyStage } from "./life-cycle.ts";
import { labScript } from "./workplace.ts";

const podman = join(process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x"), "podman");
const files = ["bin/podman", "libexec/podman/quadlet", "bin/crun", "lib/libcrun.so.0", "lib/libseccomp.so.2"];

/** The path that is built into conda-forge's generator is not the host's. */
const generator = '#!/bin/sh\nPODMAN=/usr/bin/podman exec /usr/libexec/podman/quadlet "$@"\n';

/** What systemd or the generator would expand, split or unquote. */
const awkward = `100% $HOME "a b" 'c' \\n é`;

const settings = {
  containers: `quadlets = true
    networks = { backend = {} }
    secrets  = { app = { TOKEN = var.backup_password } }
    containers`,
  // A lab host has no control groups to hand on.
  ports: `options = ["--cgroups=disabled"]
    networks    = ["backend"]
    environment = { TEXT = ${JSON.stringify(awkward)} }
    command     = ["/bin/busybox", "sh", "-c", "trap exit TERM; echo -n \\"$1\\" >/argument; /bin/busybox httpd -f & wait", "sh", ${JSON.stringify(awkward)}]
    ports`,
};

const get = (path: string) => `timeout 5 busybox wget -qO- http://127.0.0.1:3000/${path}`;
const variable = (name: string) =>
  `podman --log-level=error exec app /bin/busybox env | sed -n s/^${name}=//p`;
const answers = { [get("data/file")]: "kept" };
const runsAsUnit = { ...answers, "systemctl is-active app": "active" };

describeLab("container_host with quadlets", { timeout: 600_000, ...exhaustive }, () => {
  const { host, place, configure, check } = storyStage(labHosts(1), {});

  async function apply(edits: Edits = {}): Promise<string> {
    const output = await configure({ container_host: { ...settings, ...edits } }, ["container_host"]).apply();
    await place().expectSettled();
    return output;
  }

  beforeAll(async () => {
    const programs = {
      ...Object.fromEntries(files.map((path) => [path, readFileSync(join(podman, path))])),
      "lib/systemd/system-generators/podman-system-generator": generator,
    };
    await host().must(`engines=podman\n${labScript("container-engines.sh")}`);
    // This build looks for its settings below its own prefix.
    await host().must("ln -s /etc /usr/etc");
    for (const [path, content] of Object.entries(programs))
      await host().must(`cat >/run/program && install -D /run/program /usr/${path}`, content);
  }, 500_000);

  test("systemd runs it with its settings as they are written, and its secret in no unit", async () => {
    const output = await apply();
    await host().must("podman exec app /bin/busybox sh -c 'echo kept >/data/file'");
    await check({
      ...runsAsUnit,
      [get("argument")]: awkward,
      [variable("TEXT")]: awkward,
      [variable("TOKEN")]: "HUSH backup's",
    });
    const unit = await host().must("systemctl cat app");
    expect(output + unit + place().read("terraform.tfstate")).not.toContain("HUSH");
  });

  test.each([
    "systemctl stop app",
    "sed -i s/3000/3001/ /etc/containers/systemd/app.container; systemctl daemon-reload; systemctl restart app",
  ])("it is repaired after %s", async (drift) => {
    await host().must(drift);
    await apply();
    await check(runsAsUnit);
  });

  test("it starts at boot", async () => {
    await host().reboot();
    await check(runsAsUnit);
    await place().expectSettled();
  });

  test("it becomes a plain container, and a quadlet of a new image, with the same volume", async () => {
    await apply({ "quadlets = true": "quadlets = false" });
    await check({ ...answers, "systemctl is-active app": "inactive" });
    await apply({ "web:1": "web:2" });
    await check({ ...runsAsUnit, [variable("VERSION")]: "2" });
  });

  test("removing it leaves only the volume", async () => {
    await configure({}, []).apply();
    await check({
      "ls /etc/containers/systemd; podman --log-level=error ps -aq; podman --log-level=error volume ls -q":
        "uploads",
      "systemctl show --value -p LoadState app": "not-found",
    });
  });
});
