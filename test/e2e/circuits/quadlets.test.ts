/**
 * Tests `container_host` with quadlets. Podman in Debian 12 does not support them, so the test uses the conda-forge
 * build, which `.ci/install` downloads.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { programCache } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { type CallEdits, setUpCircuitScenarios } from "./circuit-scenarios.ts";
import { readLabScript } from "./lab-project.ts";

const podman = join(programCache, "podman");
const files = ["bin/podman", "libexec/podman/quadlet", "bin/crun", "lib/libcrun.so.0", "lib/libseccomp.so.2"];

/**
 * A wrapper for the generator, because the Podman path that is compiled into the conda-forge build does not exist on
 * the host.
 */
const generator = '#!/bin/sh\nPODMAN=/usr/bin/podman exec /usr/libexec/podman/quadlet "$@"\n';

/** A string with characters that systemd or the generator would expand, split or unquote. */
const specialCharacters = `100% $HOME "a b" 'c' \\n é`;

const settings = {
  containers: `quadlets = true
    networks = { backend = {} }
    secrets  = { app = { TOKEN = var.backup_password } }
    containers`,
  // A lab host cannot delegate control groups.
  ports: `options = ["--cgroups=disabled"]
    networks    = ["backend"]
    environment = { TEXT = ${JSON.stringify(specialCharacters)} }
    command     = ["/bin/busybox", "sh", "-c", "trap exit TERM; echo -n \\"$1\\" >/argument; /bin/busybox httpd -f & wait", "sh", ${JSON.stringify(specialCharacters)}]
    ports`,
};

const get = (path: string) => `timeout 5 busybox wget -qO- http://127.0.0.1:3000/${path}`;
const variable = (name: string) =>
  `podman --log-level=error exec app /bin/busybox env | sed -n s/^${name}=//p`;
const servesData = { [get("data/file")]: "kept" };
const runsAsUnit = { ...servesData, "systemctl is-active app": "active" };

describeLab("container_host with quadlets", { timeout: 600_000 }, () => {
  const { host, place, configure, check } = setUpCircuitScenarios(labHosts(1), {});

  async function apply(edits: CallEdits = {}): Promise<string> {
    const output = await configure({ container_host: { ...settings, ...edits } }, ["container_host"]).apply();
    await place().expectSettled();
    return output;
  }

  beforeAll(async () => {
    const programs = {
      ...Object.fromEntries(files.map((path) => [path, readFileSync(join(podman, path))])),
      "lib/systemd/system-generators/podman-system-generator": generator,
    };
    await host().must(`engines=podman\n${readLabScript("container-engines.sh")}`);
    // This build reads its configuration from its own installation prefix.
    await host().must("ln -s /etc /usr/etc");
    for (const [path, content] of Object.entries(programs))
      await host().must(`cat >/run/program && install -D /run/program /usr/${path}`, content);
  }, 500_000);

  test("runs the container under systemd with its settings intact and keeps the secret out of the unit", async () => {
    const output = await apply();
    await host().must("podman exec app /bin/busybox sh -c 'echo kept >/data/file'");
    await check({
      ...runsAsUnit,
      [get("argument")]: specialCharacters,
      [variable("TEXT")]: specialCharacters,
      [variable("TOKEN")]: "HUSH backup's",
    });
    const unit = await host().must("systemctl cat app");
    expect(output + unit + place().read("terraform.tfstate")).not.toContain("HUSH");
  });

  test.each([
    "systemctl stop app",
    "sed -i s/3000/3001/ /etc/containers/systemd/app.container; systemctl daemon-reload; systemctl restart app",
  ])("repairs the container after %s", async (drift) => {
    await host().must(drift);
    await apply();
    await check(runsAsUnit);
  });

  test("starts the container at boot", async () => {
    await host().reboot();
    await check(runsAsUnit);
    await place().expectSettled();
  });

  test("keeps the volume when switching to a plain container and back to a quadlet with a new image", async () => {
    await apply({ "quadlets = true": "quadlets = false" });
    await check({ ...servesData, "systemctl is-active app": "inactive" });
    await apply({ "web:1": "web:2" });
    await check({ ...runsAsUnit, [variable("VERSION")]: "2" });
  });

  test("leaves only the volume when the module is removed", async () => {
    await configure({}, []).apply();
    await check({
      "find /etc/containers -name systemd; podman --log-level=error ps -aq; podman --log-level=error volume ls -q":
        "uploads",
      "systemctl show --value -p LoadState app": "not-found",
    });
  });
});
