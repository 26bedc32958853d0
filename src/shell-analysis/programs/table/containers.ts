/** The behaviour table for container, cluster, virtual machine and cloud tools. */
export const CONTAINER_PROGRAMS = `
docker podman nerdctl:
  values -H --context --log-level --config -c
  in-container exec run
  compose compose
  logs logs service/logs
  lists ps images info version stats top port events search history diff inspect#1 pod/ps
  fact inspect wait healthcheck/run
  asks */prune
  lists */ls */list */ps system/df system/info buildx/version scout/*
  fact */inspect */exists manifest/inspect
  hangs attach
  changes

docker-compose podman-compose:
  values -f -p --file --project-name --profile --env-file
  up up
  lists ps images version top port ls stats events
  fact config
  logs logs
  in-container exec run
  changes

ctr crictl:
  lists ps images pods info version stats imagefsinfo */ls */list namespaces/list
  fact inspect inspecti inspectp
  logs logs
  in-container exec
  changes

lxc lxc-info lxc-ls incus:
  lists list ls #0 image/list config/show network/list
  fact info
  in-container exec
  changes

buildah skopeo:
  fact inspect
  lists images containers list-tags
  changes

kubectl oc k3s microk8s:
  values -n --namespace --context --kubeconfig -l --selector -o --output --field-selector -f -c --container --timeout --for --sort-by --as
  values --tail --since -p --type --patch --replicas
  kubernetes-get get describe kubectl/get
  lists top version cluster-info config/view config/get-contexts config/current-context api-resources api-versions explain options
  logs logs
  fact wait diff auth/can-i rollout/status status
  lists rollout/history
  in-container exec
  hangs port-forward proxy edit attach
  lists --dry-run --dry-run=client --dry-run=server
  changes

k9s lazydocker:
  hangs

kubeadm:
  lists token/list config/print version certs/check-expiration
  fact upgrade/plan config/validate
  changes

argocd:
  fact app/wait app/diff
  weak app/get : the command exits 0 even for an unhealthy application; wait for its health: argocd app wait NAME --health
  lists */list version
  changes

flux istioctl linkerd cilium:
  fact check analyze validate verify-install status connectivity/test
  lists get logs version proxy-status ps
  changes

etcdctl:
  values --endpoints --cacert --cert --key
  fact endpoint/health endpoint/status snapshot/status
  weak get : the command exits 0 even when the key does not exist; compare the value
  lists member/list alarm/list
  changes

consul:
  fact validate kv/get
  lists members catalog/* info operator/raft
  hangs monitor
  changes

vault:
  fact status read kv/get
  lists secrets/list auth/list policy/list list version
  changes

nomad:
  fact job/status node/status status job/validate
  changes

virsh:
  values -c --connect
  fact dominfo domstate net-info pool-info domblklist
  lists list net-list pool-list version nodeinfo capabilities
  hangs console edit
  changes

qm pct pvesm pvecm pveum:
  fact status config
  lists list
  changes

virt-install virt-clone virt-customize vagrant qemu-img VBoxManage:
  fact check status
  lists info list snapshot/-l
  changes

virt-what:
  lists

terraform tofu terragrunt:
  values -chdir
  fact validate fmt/-check
  lists plan show output state/list state/show version providers
  asks apply destroy
  changes

ansible-playbook ansible ansible-galaxy ansible-pull:
  lists --check --syntax-check --list-hosts --list-tasks
  changes

ansible-lint ansible-inventory:
  fact

puppet chef-client chef-solo salt-call salt salt-ssh cf-agent:
  lists --noop --why-run
  fact parser/validate
  changes agent apply
  changes

aws gcloud az gsutil doctl hcloud linode-cli oci ibmcloud s3cmd:
  fact s3/ls sts/get-caller-identity account/show auth/print-access-token
  lists */ls */list ls info
  weak */describe* */*/describe */get* */list* */show */*/list */*/show
  changes

packer:
  fact validate
  changes
`;
