/** @module The lab's root file system as a container image with systemd, for tests that need no registry. */
import { basename, join } from "node:path";
import { cacheDirectory, ensureBase } from "./base.ts";
import { containersConf, podman } from "./container.ts";
import { withLock } from "./lock.ts";
import { must, run } from "./run.ts";

export interface TestImage {
  readonly image: string;
  /** The variables with which `conn3x test` runs the image. `TF_VAR_image` sets the `image` variable of test files. */
  readonly env: Readonly<Record<string, string>>;
}

/** Imports the image unless it exists. It is kept for later runs, because an import is slow and blocks Podman. */
export async function ensureTestImage(): Promise<TestImage> {
  const directory = await ensureBase();
  const image = `localhost/conn3x-lab-${basename(directory)}`;
  await withLock(join(cacheDirectory(), "test-image.lock"), async () => {
    if ((await run([podman, "image", "exists", image])).status === 0) return;
    const container = (await must(["buildah", "from", "scratch"])).trim();
    await must(["buildah", "add", "--quiet", container, directory, "/"]);
    await must(["buildah", "commit", "--quiet", "--rm", container, image]);
  });
  return {
    image,
    env: { CONN3X_CONTAINER_ENGINE: podman, CONTAINERS_CONF: containersConf, TF_VAR_image: image },
  };
}
