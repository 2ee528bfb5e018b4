/** Tests that an object is still Conn3x's own after an external engine has replaced its failed create. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

const unit = (check: string): string => `step "unit" {
    systemd_unit {
      name    = "tainted.service"
      content = "[Service]\\nExecStartPre=${check}\\nExecStart=/bin/sleep infinity\\n"
      running = true
    }
  }`;

for (const { name, version, program } of findEngines()) {
  describeLab(`a tainted step under ${name} ${version}`, () => {
    const lab = labHosts(1);

    test("is replaced, and its later removal stops and deletes the unit", async () => {
      const [host] = lab.hosts;
      const directory = mkdtempSync(join(tmpdir(), "conn3x-tainted-"));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      const apply = async (steps: string, status: number): Promise<string> => {
        writeFileSync(
          join(directory, "main.circuit.hcl"),
          `circuit "c" {
  hosts = { h = { address = "${host.address}", host_key = "${host.hostKey}" } }
  ssh   = { user = "root", private_key_file = "${lab.lab.keyFile}", agent = false }
  ${steps}
}
`,
        );
        const applied = await conn3x(directory, "apply", "-auto-approve", `-engine=${program}`);
        expect(applied.status, applied.output).toBe(status);
        return applied.output;
      };
      const inspect = () =>
        host.must("systemctl is-active tainted.service; ls /etc/systemd/system | grep -c tainted; true");

      await apply(unit("/bin/false"), 1);
      expect(await apply(unit("/bin/true"), 0)).toContain("1 replaced");
      expect(await inspect()).toBe("active\n1\n");
      await apply("", 0);
      expect(await inspect()).toBe("inactive\n0\n");
    });
  });
}
