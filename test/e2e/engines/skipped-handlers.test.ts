/** Tests that a plain engine never runs a handler that the embedded engine skips (rule C20). */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { applyWith } from "../../engines/apply-with.ts";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";

const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };

describeLab("handlers of services that do not run", () => {
  const lab = labHosts(1);

  test.for(findEngines())("plain $name", { timeout: 300_000 }, async (engine) => {
    const [host] = lab.hosts;
    const workspace = openWorkspace({ engine, files: {}, provider });
    onTestFinished(workspace.remove);
    const apply = applyWith(builtProgram, engine, workspace, "plain");
    const circuit = (
      content: string,
      isEnabled: boolean,
      isRunning: boolean,
      condition = "",
    ) => `circuit "web" {
      hosts = { web1 = { address = "${host.address}", host_key = "${host.hostKey}" } }
      ssh {
        user             = "root"
        private_key_file = "${lab.lab.keyFile}"
        agent            = false
      }
      step "config" {
        when = ${isEnabled}
        file {
          path    = "/etc/queue.conf"
          content = "${content}"
        }
        notify = [handler.restart]
      }
      step "unit" {
        when = ${isEnabled}
        systemd_unit {
          name    = "queue.service"
          content = "[Service]\\nExecStart=/bin/sleep 999\\n"
          running = ${isRunning}
        }
      }
      handler "restart" {
        ${condition}
        service {
          name   = "queue"
          action = "restart"
        }
      }
    }`;
    const getState = async () => (await host.exec("systemctl is-active queue")).stdout.trim();
    await apply(circuit("1", true, true));
    expect(await apply(circuit("2", true, false), 1)).toContain("Handler would start a stopped service");
    expect(await getState()).toBe("active");
    await apply(circuit("2", true, false, "when = false"));
    expect(await getState()).toBe("inactive");
    await apply(circuit("3", true, true));
    await apply(circuit("3", false, true));
    expect(await host.must("ls /etc/queue.conf /etc/systemd/system/queue.service 2>/dev/null || :")).toBe("");
    expect((await workspace.plan()).status).toBe(0);
  });
});
