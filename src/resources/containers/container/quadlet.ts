/**
 * @module A container that systemd runs, from a file as podman-systemd.unit(5) describes it. Only keys of Podman 4.4 are used.
 */

import { type Script, script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Operation } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { planRendered } from "../../framework/text/rendered.ts";
import { writeText } from "../../framework/text/write.ts";
import { assignments, engineOperation } from "./engine.ts";
import { type ContainerFacts, quadletPaths } from "./facts.ts";
import { recordLabel } from "./record.ts";
import { definition } from "./schema.ts";

/** Everything ends up in ExecStart, where systemd would expand specifiers and variables. */
const unexpanded = (text: string): string => text.replace(/[%$]/g, "$&$&");

/** JSON's escapes are among those of systemd.syntax(7). */
const word = (text: string): string => (/^[\w@+=:,./-]+$/.test(text) ? text : JSON.stringify(text));

export function renderQuadlet(settings: PlainObject): string {
  const { name, image, user, restart } = settings;
  const each = (key: string, values: readonly string[]) =>
    values.map((value) => `${key}=${unexpanded(value)}`);
  const startsAtBoot = restart === "always" || restart === "unless-stopped";
  const command = stringsOf(settings.command).map(word).join(" ");
  return [
    "# Managed by Conn3x.",
    "[Container]",
    `ContainerName=${name}`,
    `Image=${image}`,
    ...each("Exec", command === "" ? [] : [command]),
    ...each("Environment", assignments(settings.environment).map(word)),
    `EnvironmentFile=${quadletPaths(name).secrets}`,
    ...each("PublishPort", stringsOf(settings.ports)),
    ...each("Volume", stringsOf(settings.volumes)),
    ...each("Network", stringsOf(settings.networks)),
    ...each(
      "Label",
      [...assignments(settings.labels), recordLabel({ ...settings, secret_environment: null })].map(word),
    ),
    ...each("PodmanArgs", [...(user ? [`--user=${user}`] : []), ...stringsOf(settings.options)].map(word)),
    "",
    "[Service]",
    `Restart=${startsAtBoot ? "always" : (restart ?? "no")}`,
    ...(startsAtBoot ? ["", "[Install]", "WantedBy=multi-user.target"] : []),
    "",
  ].join("\n");
}

export function planQuadlet(diff: ResourceDiff): void {
  if (!diff.isKnown("quadlet")) diff.setNewComputed("rendered");
  else if (diff.get("quadlet") === true)
    planRendered(diff, { from: ["name", ...definition], render: renderQuadlet });
  else diff.setNew("rendered", null);
}

/** @param text of the unit */
export function writeQuadlet(
  want: PlainObject,
  files: NonNullable<ContainerFacts["quadlet"]>,
  text: string,
): readonly Operation[] {
  const paths = quadletPaths(want.name);
  const secrets = assignments(want.secret_environment)
    .map((line) => `${line}\n`)
    .join("");
  return [
    ...writeText(files.secrets, secrets, { path: paths.secrets, follow: true, parents: true, mode: "0600" }),
    ...writeText(files.unit, text, { path: paths.unit, follow: true, parents: true }),
  ];
}

/** Fails with the end of its journal unless the same process still runs a second later. */
export const restartQuadlet = (name: string): Script => script`c3x_unit=${name}.service
c3x_pid() { systemctl show --value -p MainPID $c3x_unit; }
systemctl daemon-reload || exit
systemctl reset-failed $c3x_unit 2>/dev/null
systemctl restart $c3x_unit && c3x_first=$(c3x_pid) && sleep 1 && [ "$c3x_first" != 0 ] && [ "$c3x_first" = "$(c3x_pid)" ] && exit
{ echo "$c3x_unit does not keep running; its journal:"; journalctl -q -o cat -n 12 -u $c3x_unit; } >&2
exit 1`;

/** Status 5: there is no such unit. */
export const stopQuadlet = (
  name: string,
): Script => script`{ systemctl stop ${name}.service || [ $? = 5 ]; } && podman rm -f --ignore ${name} >/dev/null || exit
systemctl reset-failed ${name}.service 2>/dev/null
systemctl daemon-reload`;

export const removeQuadlet = (name: string): Operation =>
  engineOperation(
    "remove the quadlet",
    script`rm -f ${Object.values(quadletPaths(name))} && ${stopQuadlet(name)}`,
  );
