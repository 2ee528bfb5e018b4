/**
 * @module Builds the configuration for the attack cases. The resources are independent, so each is applied even if
 * others fail.
 */
import type { LabHost } from "../../../../support/lab/host.ts";
import type { Lab } from "../../../../support/lab/lab.ts";
import type { AttackCase } from "./attack.ts";

export const getResourceAddress = ({ id, victim }: AttackCase): string => `conn3x_${victim.kind}.${id}`;

export const getLoginUser = ({ login }: AttackCase): string => (login === "root" ? "root" : "deploy");

export const renderConfiguration = (
  lab: Lab,
  host: LabHost,
  cells: readonly AttackCase[],
): string => `provider "conn3x" {
  ssh {
    address          = "${host.address}"
    private_key_file = "${lab.keyFile}"
    host_key         = "${host.hostKey}"
    agent            = false
  }
}

# This command could repair any path, so the plan only warns and the apply meets every attack.
resource "conn3x_command" "first" {
  run      = "true"
  triggers = { always = uuid() }
  ssh = {
    user = "root"
  }
}
${cells.map(renderResource).join("")}`;

const renderResource = (cell: AttackCase): string => `
resource "conn3x_${cell.victim.kind}" "${cell.id}" {
  depends_on = [conn3x_command.first]
  path = "${cell.object}"
  ${cell.victim.settings.replaceAll("\n", "\n  ")}
  ssh = {
    user   = "${getLoginUser(cell)}"
    become = ${cell.login === "sudo"}
  }
}
`;
