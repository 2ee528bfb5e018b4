/** @module Lists the generated stories that CI runs. A theme with enough regression stories needs none. */

/** The seed and the number of stories for each theme. */
export type StorySample = Readonly<Record<string, { readonly seed: number; readonly count: number }>>;

/** The sample of each test file in test/e2e/stories. */
export const samples = {
  files: {
    delivery: { seed: 401, count: 0 },
    files: { seed: 401, count: 0 },
  },
  content: {
    data: { seed: 401, count: 0 },
    scripts: { seed: 401, count: 1 },
    text: { seed: 401, count: 0 },
  },
  access: {
    accounts: { seed: 401, count: 0 },
    firewall: { seed: 401, count: 1 },
    lockout: { seed: 401, count: 1 },
    ssh: { seed: 401, count: 0 },
  },
  system: {
    kernel: { seed: 401, count: 1 },
    reboot: { seed: 401, count: 1 },
    services: { seed: 401, count: 1 },
    settings: { seed: 401, count: 1 },
    volumes: { seed: 401, count: 1 },
  },
  software: {
    flatpak: { seed: 401, count: 1 },
    python: { seed: 403, count: 1 },
    snap: { seed: 401, count: 1 },
    software: { seed: 402, count: 0 },
  },
  servers: {
    containers: { seed: 401, count: 0 },
    mysql: { seed: 401, count: 1 },
    postgresql: { seed: 401, count: 0 },
  },
} satisfies Record<string, StorySample>;
