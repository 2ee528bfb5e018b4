/** @module Lists the generated stories that CI runs. With the regression stories, they take about five minutes. */

/** The seed and the number of stories for each theme. */
export type StorySample = Readonly<Record<string, { readonly seed: number; readonly count: number }>>;

/** The half of the sample that covers files and accounts. */
export const fileSample: StorySample = {
  accounts: { seed: 401, count: 3 },
  data: { seed: 401, count: 3 },
  delivery: { seed: 401, count: 2 },
  files: { seed: 401, count: 3 },
  lockout: { seed: 401, count: 3 },
  scripts: { seed: 401, count: 3 },
  snap: { seed: 401, count: 2 },
  ssh: { seed: 401, count: 2 },
  text: { seed: 401, count: 2 },
};

/** The half of the sample that covers services, software and databases. */
export const systemSample: StorySample = {
  containers: { seed: 401, count: 1 },
  firewall: { seed: 401, count: 3 },
  flatpak: { seed: 401, count: 1 },
  kernel: { seed: 401, count: 3 },
  mysql: { seed: 401, count: 2 },
  postgresql: { seed: 401, count: 2 },
  python: { seed: 403, count: 1 },
  reboot: { seed: 401, count: 2 },
  services: { seed: 401, count: 2 },
  settings: { seed: 401, count: 2 },
  software: { seed: 402, count: 1 },
  volumes: { seed: 401, count: 2 },
};
