import { expect, it } from '@jest/globals';
import { defaultBudget, findContainer } from './default-budget.ts';

const GiB = 2 ** 30;
const [v1, v2] = ['/sys/fs/cgroup/memory', '/sys/fs/cgroup'];
const container = { bytesMax: GiB, source: 'container' };
const machine = { bytesMax: 8 * GiB, source: 'machine' };

it.each<[string, string | undefined, Record<string, number | string>, object]>([
  ['another operating system', undefined, {}, machine],
  ['v2 without a limit', '0::/user.slice\n', { [`${v2}/user.slice/memory.max`]: 'max' }, machine],
  ['v2 in a container', '0::/\n', { [`${v2}/memory.max`]: GiB, [`${v2}/memory.high`]: 'max' }, container],
  ['v2 with memory.high', '0::/a\n', { [`${v2}/a/memory.max`]: 2 * GiB, [`${v2}/a/memory.high`]: GiB }, container],
  ['v2 in a slice', '0::/a/b\n', { [`${v2}/a/b/memory.max`]: 'max', [`${v2}/a/memory.max`]: GiB }, container],
  ['v2 with more than the machine has', '0::/\n', { [`${v2}/memory.max`]: 32 * GiB }, machine],
  ['v1 without a limit', '4:memory:/\n0::/\n', { [`${v1}/memory.limit_in_bytes`]: '9223372036854771712' }, machine],
  ['v1 on the host', '5:cpu:/b\n4:memory:/a\n', { [`${v1}/a/memory.limit_in_bytes`]: GiB }, container],
  ['v1 in a container', '4:cpu,memory:/docker/1f\n', { [`${v1}/memory.limit_in_bytes`]: GiB }, container],
])('finds the budget on %s', (_what, groups, files, expected) => {
  const readText = (path: string) =>
    path === '/proc/self/cgroup' ? groups : path in files ? `${files[path]}\n` : undefined;
  expect(defaultBudget({ totalBytes: 16 * GiB, readText })).toEqual(expected);
});

it.each([
  ['4:memory:/', v1, 'memory.limit_in_bytes', 'cache 900\nrss 1\ntotal_rss 30\ntotal_rss_huge 8\ntotal_shmem 4\n'],
  ['0::/', v2, 'memory.max', 'anon 30\nfile 900\nshmem 4\nanon_thp 8\n'],
])('reads what the container %s uses', (groups, root, limit, stat) => {
  const files = { '/proc/self/cgroup': groups, [`${root}/${limit}`]: String(GiB), [`${root}/memory.stat`]: stat };
  expect(findContainer({ totalBytes: 16 * GiB, readText: (path) => files[path] })?.usedBytes()).toBe(34);
});
