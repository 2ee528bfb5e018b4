/** Checks that a service loses the configuration of a step that precedes one with `create_before_destroy` (rule C28). */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, renderCircuit } from "./changing-hosts.ts";

const unit = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'ls /srv/conf >/run/loaded'
`;

const file = (name: string, path: string, more = "notify = [handler.restart]"): string =>
  `step "${name}" {\n${more}\nfile {\npath = "/srv/conf/${path}"\ncontent = "x"\n}\n}\n`;
const rest = `${file("code", "code", "lifecycle {\ncreate_before_destroy = true\n}")}
handler "restart" {\nservice {\nname = "shop"\naction = "restart"\n}\n}\n`;

describeLab("a removal after the handler", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(1);

  test.each(listRunners("embedded", "plain", "cli"))(
    "restarts the service again ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      await host.must("cat >/etc/systemd/system/shop.service", Buffer.from(unit));
      await host.must("mkdir /srv/conf && systemctl daemon-reload && systemctl start shop");
      const project = createProject(runner);
      const load = async (steps: string): Promise<string> => {
        await project.configure(renderCircuit(lab.lab, { host }), { steps: steps + rest });
        await project.converge();
        return host.must("cat /run/loaded; find /var/lib/conn3x* -type f ! -path '*/conn3x-changes/*' || :");
      };
      expect(await load(file("site", "a"))).toBe("a\ncode\n");
      expect(await load(file("site", "b"))).toBe("b\ncode\n");
      expect(await load("")).toBe("code\n");
    },
  );
});
