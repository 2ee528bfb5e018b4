/**
 * @module Settings of `conn3x_flatpak`.
 */
import { matching, onRemoveUnused, presence, string, withoutPassword } from "../../framework/index.ts";
import { timeout } from "../shared/settings.ts";

export type FlatpakSettings = typeof flatpakSettings;

export const flatpakSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Its full id, `org.gnome.Calculator`; with a branch `org.freedesktop.Platform//24.08`.",
    check: matching(
      /^[A-Za-z_][\w-]*(\.[\w-]+){2,}(\/\/\w[\w.-]*)?$/,
      'a full id such as "org.gnome.Calculator"',
    ),
  }),
  state: { ...presence(), inheritsHostValue: true } as const,
  remote: string({
    optional: true,
    observed: true,
    description:
      "The remote that it comes from; it is reinstalled if it came from another. Unset: the one remote that has it.",
    check: matching(/^\w[\w.-]*$/, "the name of a remote"),
  }),
  remote_url: string({
    optional: true,
    hostEffect: false,
    description:
      "URL, or path on the host, of a `.flatpakrepo` file from which `remote` is added if the host lacks it.",
    check: (url, show) =>
      withoutPassword(url, "everybody on the host may read it") ??
      matching(/^(https:\/)?\/\S+$/, "an https:// URL or an absolute path")(url, show),
  }),
  commit: string({
    optional: true,
    observed: true,
    description:
      "The commit to have, as `flatpak remote-info --log` lists them. Unset: the latest is installed, and updates are left to the host.",
    check: matching(/^[0-9a-f]{64}$/, "64 hexadecimal digits"),
  }),
  timeout,
  on_remove: onRemoveUnused("it is uninstalled, and the users' data stays"),
};
