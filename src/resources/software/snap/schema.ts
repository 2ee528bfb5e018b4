/**
 * @module Settings of `conn3x_snap`.
 */
import {
  bool,
  entries,
  matching,
  oneLine,
  onRemoveUnused,
  presence,
  string,
  stringMap,
} from "../../framework/index.ts";
import { timeout } from "../shared/settings.ts";

/** `TRACK/RISK` or `TRACK/RISK/BRANCH`: a risk alone is of the track `latest`, a track alone is `stable`. */
export function fullChannel(channel: string): string {
  if (/^(stable|candidate|beta|edge)(\/|$)/.test(channel)) return `latest/${channel}`;
  return channel.includes("/") ? channel : `${channel}/stable`;
}

export type SnapSettings = typeof snapSettings;

export const snapSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the snap.",
    check: matching(
      /^[a-z0-9]+(-[a-z0-9]+)*(_[a-z0-9]{1,10})?$/,
      "the name of a snap: lower-case letters, digits and dashes",
    ),
  }),
  state: { ...presence(), inheritsHostValue: true } as const,
  channel: string({
    optional: true,
    observed: true,
    description:
      "The channel to track: `1.30/stable`; `edge` is `latest/edge`. Unset: the snap's default, or what it tracks.",
    check: matching(/^\w[\w.-]*(\/\w[\w.-]*){0,2}$/, 'a channel such as "latest/stable"'),
    equivalent: (a, b) => fullChannel(a) === fullChannel(b),
  }),
  classic: bool({
    optional: true,
    hostEffect: false,
    description: "Whether a snap without confinement may be installed. Default false.",
  }),
  hold: bool({
    optional: true,
    observed: true,
    description: "Whether automatic refreshes are held back; needs snapd 2.58. Unset: as it is.",
  }),
  options: stringMap({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'Options as `snap set` takes them: `{ "ports.http" = 8080 }`. A value that is JSON counts as that. One that is dropped is unset; others are left alone. Not for secrets: `snap` takes them as arguments.',
    check: entries(matching(/^[a-z0-9]+([.-][a-z0-9]+)*$/, "the name of an option"), oneLine),
  }),
  timeout,
  on_remove: onRemoveUnused("the snap is removed, and snapd keeps a snapshot of its data"),
};
