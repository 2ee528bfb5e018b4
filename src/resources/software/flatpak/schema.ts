/** @module Declares the settings of `conn3x_flatpak`. */
import {
  matching,
  onRemoveKeepByDefault,
  presence,
  rejectUrlCredentials,
  string,
} from "../../framework/index.ts";
import { timeout } from "../shared/settings.ts";

export type FlatpakSettings = typeof flatpakSettings;

export const flatpakSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The full ID of the application or runtime, such as `org.gnome.Calculator`. To select a branch, append it after two slashes, as in `org.freedesktop.Platform//24.08`.",
    check: matching(
      /^[A-Za-z_][\w-]*(\.[\w-]+){2,}(\/\/\w[\w.-]*)?$/,
      'a full ID such as "org.gnome.Calculator"',
    ),
  }),
  state: { ...presence(), inheritsHostValue: true } as const,
  remote: string({
    optional: true,
    observed: true,
    description:
      "The remote to install from. An application that was installed from a different remote is reinstalled. If unset, exactly one remote must provide the application.",
    check: matching(/^\w[\w.-]*$/, "the name of a remote"),
  }),
  remote_url: string({
    hostPath: { role: "read" },
    optional: true,
    hostEffect: false,
    description:
      "The URL or host path of a `.flatpakrepo` file. If `remote` does not exist on the host, it is added from this file.",
    check: (url, show) =>
      rejectUrlCredentials(url, "every user of the host can read this URL") ??
      matching(/^(https:\/)?\/\S+$/, "an https:// URL or an absolute path")(url, show),
  }),
  commit: string({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The commit to install, as listed by `flatpak remote-info --log`. If unset, the step installs the latest commit and does not manage later updates.",
    check: matching(/^[0-9a-f]{64}$/, "64 hexadecimal digits"),
  }),
  timeout,
  on_remove: onRemoveKeepByDefault("the application is uninstalled, but its user data is kept"),
};
