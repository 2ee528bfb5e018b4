/** Checks the reports and restarts of services that run old code. The oracle is the memory maps of the processes. */
import { expect, test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "./server-project.ts";

/** needrestart excludes `openvpn*` itself. */
const services = ["first", "second", "kept", "openvpn-lab", "stopped"];

const setUp = `set -e
${enableServerPackages}
apt-mark hold $(apt list --upgradable 2>/dev/null | sed -n 's,/.*,,p') dpkg
cp /usr/lib/*/libz.so.1 /usr/lib/libshared.so
for name in ${services.join(" ")}; do
  printf '[Service]\\nEnvironment=LD_PRELOAD=/usr/lib/libshared.so\\nExecStart=/usr/bin/sleep infinity\\n' >/etc/systemd/system/$name.service
done
systemctl daemon-reload
systemctl start ${services.join(" ")}
systemctl stop stopped`;

const replaceLibrary = "cp /usr/lib/libshared.so /usr/lib/new.so && mv /usr/lib/new.so /usr/lib/libshared.so";

const listOutdated = `for maps in $(grep -l 'lib.*\\.so.* (deleted)' /proc/[0-9]*/maps); do
  sed -n 's,^0::.*/\\(.*\\)\\.service$,\\1,p' "\${maps%/*}/cgroup"
done | sort -u | xargs`;

describeLab("outdated services", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  lab.useProfile("debian-13");

  test("are reported, and restarted during the maintenance unless they are excluded or stopped", async () => {
    const [host] = lab.hosts;
    const project = await createServerProject(lab.lab, [host]);
    await host.must(`${setUp}\n${replaceLibrary}`);
    project.configure("");
    function patch(settings: string): Promise<string> {
      const action = (phase: string) =>
        `${phase} "${phase}" {\ncommand { run = "systemctl show --value -p MainPID first >>/run/windows" }\n}`;
      project.write(
        "patch.circuit.hcl",
        `procedure "patch" {\nhosts = { web1 = "${host.address}" }\nssh {\nuser = "deploy"\nbecome = true\n}
        maintenance "window" {\n${action("before")}\n${action("after")}\n}
        module "patch" {\nsource = "conn3x//patch"\nreboot = "never"\n${settings}\n}\n}`,
      );
      return project.run(0, "procedure", "patch", "-auto-approve");
    }
    const listReported = (output: string) =>
      services.filter((name) => output.includes(`${name}.service on web1`));
    expect(await patch("")).toContain("Cannot check for outdated services");

    const restart = 'restart = "outdated"\nrestart_exclude = ["kep?"]';
    const restarted = await patch(restart);
    expect(restarted).toMatch(/services were restarted.*first\.service second\.service/s);
    expect(restarted).not.toContain("variable is not expanded");
    expect(await host.must(listOutdated)).toBe("kept openvpn-lab\n");
    expect(listReported(restarted)).toEqual(["kept", "openvpn-lab"]);
    expect((await host.exec("systemctl is-active stopped")).status).toBe(3);

    // Without an upgrade, the restart alone begins the maintenance.
    await host.must(`${replaceLibrary}; rm /run/windows`);
    await patch(restart);
    expect(await host.must("uniq /run/windows | wc -l; rm /run/windows")).toBe("2\n");
    // With nothing to restart, only the `after` action runs.
    await patch(restart);
    expect(await host.must("wc -l </run/windows")).toBe("1\n");

    await host.must(replaceLibrary);
    project.configure(`step "tool" {\nnotify = [handler.first]\npackage { name = "tree" }\n}
      handler "first" {\nservice {\nname = "first"\naction = "restart"\n}\n}`);
    expect(listReported(await project.apply())).toEqual(["second", "kept", "openvpn-lab"]);
  });
});
