/** @module Declares the settings of `conn3x_snap`. */
import {
  bool,
  entries,
  matching,
  onRemoveKeepByDefault,
  presence,
  rejectLineBreaks,
  string,
  stringMap,
} from "../../framework/index.ts";
import { timeout } from "../shared/settings.ts";

/**
 * Expands a channel to `TRACK/RISK` or `TRACK/RISK/BRANCH`. The track defaults to `latest`, and the risk level to
 * `stable`.
 */
export function expandChannel(channel: string): string {
  if (/^(stable|candidate|beta|edge)(\/|$)/.test(channel)) return `latest/${channel}`;
  return channel.includes("/") ? channel : `${channel}/stable`;
}

export type SnapSettings = typeof snapSettings;

export const snapSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the snap.",
    check: matching(
      /^[a-z0-9]+(-[a-z0-9]+)*(_[a-z0-9]{1,10})?$/,
      "a snap name that contains only lowercase letters, digits and dashes",
    ),
  }),
  state: { ...presence(), inheritsHostValue: true } as const,
  channel: string({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The channel to track, such as `1.30/stable`. A risk level such as `edge` is short for `latest/edge`. If unset, a new snap uses its default channel, and an installed snap keeps its current channel.",
    check: matching(/^\w[\w.-]*(\/\w[\w.-]*){0,2}$/, 'a channel such as "latest/stable"'),
    equivalent: (a, b) => expandChannel(a) === expandChannel(b),
  }),
  classic: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to allow classic confinement, which runs the snap without a sandbox. Defaults to `false`.",
  }),
  hold: bool({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "Whether to hold automatic refreshes of the snap. This requires snapd 2.58 or later. If unset, the current hold is not changed.",
  }),
  options: stringMap({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'Configuration options to apply with `snap set`, such as `{ "ports.http" = 8080 }`. A value that is valid JSON is interpreted as JSON. An option that you remove from the map is unset, and options that were never listed are not changed. Do not use this setting for secrets, because the values are passed to `snap` as command-line arguments.',
    check: entries(matching(/^[a-z0-9]+([.-][a-z0-9]+)*$/, "the name of an option"), rejectLineBreaks),
  }),
  timeout,
  on_remove: onRemoveKeepByDefault("the snap is removed, and snapd keeps a snapshot of its data"),
};
