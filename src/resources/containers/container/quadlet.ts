/**
 * @module Renders and controls a quadlet, which is a container that systemd runs (podman-systemd.unit(5)). The unit
 * file uses only keys that Podman 4.4 supports.
 */

import {
  type Desired,
  keepCopyAt,
  type ModifyRequest,
  type Operation,
  planRenderedText,
  type Script,
  script,
  withJournal,
  writeText,
} from "../../framework/index.ts";
import { engineOperation, formatAssignments } from "./engine.ts";
import { type ContainerFacts, quadletPaths } from "./facts.ts";
import { type ContainerSettings, containerSettings, creationSettings } from "./schema.ts";
import { type ContainerSpec, formatRecordLabel } from "./settings-label.ts";

/**
 * Escapes `%` and `$`. Every value ends up in ExecStart, where systemd would expand them as specifiers and variables.
 */
const escapeExpansions = (text: string): string => text.replace(/[%$]/g, "$&$&");

/**
 * Quotes a word for a unit file if necessary. JSON quoting works because systemd.syntax(7) supports all of its escape
 * sequences.
 */
const quoteUnitWord = (text: string): string => (/^[\w@+=:,./-]+$/.test(text) ? text : JSON.stringify(text));

/** Renders the `.container` unit file from which systemd runs the container. Secrets are stored in a separate file. */
export function renderQuadlet(
  settings: Pick<ContainerSpec, "name" | (typeof creationSettings)[number] | "isUserSet">,
): string {
  const { name, image, user, restart } = settings;
  const each = (key: string, values: readonly string[]) =>
    values.map((value) => `${key}=${escapeExpansions(value)}`);
  const startsAtBoot = restart === "always" || restart === "unless-stopped";
  const command = settings.command.map(quoteUnitWord).join(" ");
  return [
    "# Managed by Conn3x.",
    "[Container]",
    `ContainerName=${name}`,
    `Image=${image}`,
    ...each("Exec", command === "" ? [] : [command]),
    ...each("Environment", formatAssignments(settings.environment).map(quoteUnitWord)),
    `EnvironmentFile=${quadletPaths(name).secrets}`,
    ...each("PublishPort", settings.ports),
    ...each("Volume", settings.volumes),
    ...each("Network", settings.networks),
    ...each(
      "Label",
      [
        ...formatAssignments(settings.labels),
        formatRecordLabel({ ...settings, secret_environment: null }),
      ].map(quoteUnitWord),
    ),
    ...each("PodmanArgs", [...(user ? [`--user=${user}`] : []), ...settings.options].map(quoteUnitWord)),
    "",
    "[Service]",
    `Restart=${startsAtBoot ? "always" : restart}`,
    ...(startsAtBoot ? ["", "[Install]", "WantedBy=multi-user.target"] : []),
    "",
  ].join("\n");
}

/** Sets the planned value of the `rendered` attribute, which holds the text of the quadlet's unit file. */
export function planQuadlet({ diff }: ModifyRequest<ContainerSettings>): void {
  if (!diff.isKnown("quadlet")) diff.setNewComputed("rendered");
  else if (diff.get("quadlet") === true)
    planRenderedText(diff, {
      settings: containerSettings,
      from: ["name", ...creationSettings],
      render: (settings) => renderQuadlet({ ...settings, isUserSet: diff.get("user") !== null }),
    });
  else diff.setNew("rendered", null);
}

/**
 * Returns the operations that write the quadlet's secrets file and unit file, if they are out of date.
 *
 * @param text the content of the unit file
 */
export function writeQuadlet(
  desired: Desired<ContainerSettings>,
  files: NonNullable<ContainerFacts["quadlet"]>,
  text: string,
): readonly Operation[] {
  const paths = quadletPaths(desired.name);
  const secrets = formatAssignments(desired.secret_environment)
    .map((line) => `${line}\n`)
    .join("");
  return [
    ...writeText(files.secrets, secrets, { path: paths.secrets, follow: true, parents: true, mode: "0600" }),
    ...writeText(files.unit, text, { path: paths.unit, follow: true, parents: true }),
  ];
}

/** Returns a script that restarts the quadlet's service and checks one second later that it has not crashed. */
export const restartQuadlet = (name: string): Script =>
  withJournal(
    `${name}.service`,
    script`c3x_unit=${name}.service
c3x_pid() { systemctl show --value -p MainPID $c3x_unit; }
systemctl daemon-reload || exit
systemctl reset-failed $c3x_unit 2>/dev/null
systemctl restart $c3x_unit && c3x_first=$(c3x_pid) && sleep 1 && [ "$c3x_first" != 0 ] && [ "$c3x_first" = "$(c3x_pid)" ] && exit
echo "$c3x_unit did not stay running." >&2
exit 1`,
  );

/**
 * Returns a script that stops the quadlet's service and removes its container. Exit status 5 of systemctl means that
 * the unit does not exist, and is ignored.
 */
export const stopQuadlet = (
  name: string,
): Script => script`{ systemctl stop ${name}.service || [ $? = 5 ]; } && podman rm -f --ignore ${name} >/dev/null || exit
systemctl reset-failed ${name}.service 2>/dev/null
systemctl daemon-reload`;

export const removeQuadlet = (name: string): Operation =>
  engineOperation(
    "remove the quadlet",
    script`${keepCopyAt(quadletPaths(name).unit)}
rm -f ${Object.values(quadletPaths(name))} && ${stopQuadlet(name)}`,
  );
