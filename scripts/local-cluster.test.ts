import { expect, test } from '@jest/globals';
import { loadCommand } from './local-cluster.ts';

test.each([
  ['kind://docker/my-test/my-test-control-plane', {}, 'kind load image-archive --name my-test'],
  ['kind://podman/kind/kind-worker', {}, 'kind load image-archive --name kind'],
  ['k3s://k3d-k3s-default-server-0', {}, 'k3d image import --cluster k3s-default'],
  ['', { 'minikube.k8s.io/name': 'dev' }, 'minikube image load --profile dev'],
  ['', { 'kubernetes.io/hostname': 'docker-desktop' }, 'docker load --input'],
  ['k3s://edge-server-0', {}, undefined],
  ['aws:///eu-west-1a/i-0123', {}, undefined],
])('the node %s %j loads images with %s', (providerID, labels, command) => {
  expect(loadCommand({ metadata: { labels }, spec: { providerID } })?.join(' ')).toBe(command);
});
