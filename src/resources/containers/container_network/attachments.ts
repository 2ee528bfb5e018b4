/**
 * @module Recreates a network under its containers. They are disconnected and then reconnected with their aliases, all
 * in one script.
 *
 * The engine discards the aliases of a disconnected container, so the script first stores a record in a label of an empty
 * volume. That works for every user and with a remote daemon. The next apply finds the record if the script did not
 * finish.
 */

import {
  type CommandResponse,
  lines,
  type Operation,
  ResponseError,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import { engineOperation, parseListOutput } from "../container/engine.ts";
import { connectCommand, findFixedNetwork, hasAutomaticPort } from "../container/networks.ts";
import { decodeCreationRecord, recordLabelKey } from "../container/settings-label.ts";

/** The connection of a container to the network. */
interface Attachment {
  readonly id: string;
  readonly name: string;
  /** The options of `network connect` that restore the connection. */
  readonly flags: readonly string[];
}

/** The network as it was before a recreation. `V` is the type of its settings. */
export interface NetworkRecord<V> {
  readonly settings: V;
  readonly attachments: readonly Attachment[];
}

/** The facts about the containers of a network. `V` is the type of its settings. */
export interface AttachmentFacts<V> {
  /** The containers that are connected now. */
  readonly attachments?: readonly Attachment[];
  /** The names of the Docker containers that were created on the network. They cannot start without it, even after leaving it. */
  readonly dependents?: readonly string[];
  /** The connected containers that are running. */
  readonly running?: readonly { readonly name: string; readonly hasAutomaticPort: boolean }[];
  /** The record that an unfinished recreation has left. */
  readonly unfinished?: NetworkRecord<V> | undefined;
}

/** One container in the output of {@link queryAttachments}. */
interface InspectedAttachment {
  readonly id: string;
  readonly name: string;
  readonly network: string;
  readonly label: string;
  readonly running: boolean;
  /** It is null if the filter has matched the ID of another network. */
  readonly endpoint: {
    readonly Aliases?: readonly string[] | null;
    readonly Links?: readonly string[] | null;
    readonly IPAMConfig?: object | null;
  } | null;
}

const recordKey = "conn3x.reconnect";
const recordVolume = (network: string): string => `${network}.conn3x-old`;

/** Returns a script that prints a line for the record, one for the dependents, and one for each connected container. */
export function queryAttachments(engine: string, name: string, exists: boolean): Script {
  const network = JSON.stringify(name);
  const label = `{{json (index .Config.Labels "${recordLabelKey}")}}`;
  const endpoint = `{{json (index .NetworkSettings.Networks ${network})}}`;
  const format = `{"id":"{{.ID}}","name":"{{.Name}}","network":${network},"label":${label},"running":{{.State.Running}},"endpoint":${endpoint} }`;
  const containers = script`c3x_ids=$(${engine} ps -aq --filter ${`network=${name}`}) || exit
# shellcheck disable=SC2086 # Each ID is an argument.
[ -z "$c3x_ids" ] || ${engine} container inspect --format ${format} $c3x_ids`;
  const dependent = `{{if eq .HostConfig.NetworkMode ${network}}}{{.Name}}{{end}}`;
  const dependents = script`docker ps -aq | xargs docker container inspect --format ${dependent} 2>/dev/null | tr -d '\n'`;
  return script`echo "record $(${engine} volume inspect --format ${`{{index .Labels "${recordKey}"}}`} ${recordVolume(name)} 2>/dev/null)"
echo "dependents$(${exists && engine === "docker" ? dependents : raw(":")})"
${exists ? containers : raw("")}`;
}

/**
 * Parses the output of {@link queryAttachments}.
 *
 * @throws ResponseError if the query failed or its output is malformed
 */
export function parseAttachments<V>(response: CommandResponse) {
  const [first = "", dependents = "", ...others] = parseListOutput(response);
  const record = Buffer.from(first.slice("record ".length), "base64url").toString("utf8");
  const containers = others
    .map(parseJson<InspectedAttachment>)
    .flatMap(({ endpoint, name, ...one }) =>
      endpoint ? { ...one, endpoint, name: name.replace("/", "") } : [],
    );
  return {
    dependents: dependents.split("/").slice(1),
    users: containers.map(({ name }) => name),
    running: containers.flatMap(({ name, label, running }) =>
      running ? { name, hasAutomaticPort: hasAutomaticPort(decodeCreationRecord(label)) } : [],
    ),
    removalBlockers: containers.flatMap(({ name, network, label, endpoint }) => {
      const created = decodeCreationRecord(label);
      if (created === undefined)
        return `the container ${name} uses it and was not created by a container step`;
      const isFixed =
        findFixedNetwork(created) === network || Object.values(endpoint.IPAMConfig ?? {}).some(Boolean);
      return isFixed ? `the container ${name} uses it with a fixed IP or MAC address` : [];
    }),
    attachments: containers.map(({ id, name, endpoint: { Aliases, Links } }) => {
      // The engines add the short ID themselves.
      const aliases = (Aliases ?? []).filter((alias) => alias !== id.slice(0, 12));
      const links = (Links ?? []).map((link) => `--link=${link}`);
      return { id, name, flags: [...aliases.map((alias) => `--alias=${alias}`), ...links] };
    }),
    unfinished: record === "" ? undefined : parseJson<NetworkRecord<V>>(record),
  };
}

function parseJson<T>(text: string): T {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new ResponseError("could not be inspected: the container engine did not return JSON", { cause });
  }
}

/** Returns the containers that are connected now or were before an unfinished recreation. */
export const listAttachments = ({
  attachments = [],
  unfinished,
}: AttachmentFacts<unknown>): readonly Attachment[] => [
  ...new Map([...(unfinished?.attachments ?? []), ...attachments].map((one) => [one.id, one])).values(),
];

/** Returns a script that deletes the record of a recreation. */
export const removeRecord = (engine: string, network: string): Script =>
  script`${engine} volume rm ${recordVolume(network)} >/dev/null`;

/**
 * Returns the operation that recreates a network and reconnects its containers. If either fails, it restores the previous
 * network and connects them to that.
 *
 * @param create the scripts that create the desired and the previous network, or undefined if only the containers are
 *   left to reconnect
 */
export function reconnectOperation<V>(
  name: string,
  facts: AttachmentFacts<V> & { readonly engine: string; readonly settings: V | undefined },
  create?: { readonly desired: Script; readonly previous: Script },
): Operation {
  const { engine, settings, attachments, unfinished } = facts;
  const all = listAttachments(facts);
  const record = Buffer.from(JSON.stringify({ settings, attachments })).toString("base64url");
  // The template has the same condition as `listConnectedNetworks`.
  const connected = `{{$up := .State.Running}}{{with index .NetworkSettings.Networks ${JSON.stringify(name)}}}{{if or .EndpointID .MacAddress (not $up)}}y{{end}}{{end}}`;
  const functions = script`# Prints "y" if a container is connected, and fails if it no longer exists.
c3x_connected() { ${engine} container inspect --format ${connected} "$1" 2>/dev/null; }
c3x_connect() {
  c3x_id=$1; shift
  c3x_is=$(c3x_connected "$c3x_id") && [ -z "$c3x_is" ] || return 0
  ${connectCommand(engine, name, raw('"$c3x_id"'), raw('"$@"'))} || c3x_status=1
}
c3x_reconnect() {
  c3x_status=0
${lines(all.map(({ id, flags }) => script`  c3x_connect ${id} ${flags}`))}
  [ $c3x_status = 0 ] && ${removeRecord(engine, name)}
}`;
  const recreate = (desired: Script, previous: Script) => script`c3x_remove() {
  for c3x_id in ${all.map(({ id }) => id)}; do
    [ -z "$(c3x_connected "$c3x_id")" ] || ${engine} network disconnect ${name} "$c3x_id" || return
  done
  ! ${engine} network ls --format '{{.Name}}' | grep -Fqx ${name} || ${engine} network rm ${name} >/dev/null
}
${unfinished ? raw("") : script`${engine} volume create --label ${`${recordKey}=${record}`} ${recordVolume(name)} >/dev/null || exit`}
c3x_remove && (${desired}) && c3x_reconnect && exit
c3x_remove && (${previous}) && echo 'the previous network was restored' >&2
c3x_reconnect
exit 1`;
  return {
    ...engineOperation(
      create ? "recreate the network" : "reconnect the containers",
      lines([functions, create ? recreate(create.desired, create.previous) : raw("c3x_reconnect")]),
    ),
    work: `network ${name}`,
    isCompound: true,
  };
}
