# A case for each rule of the chart's resource-rules.yaml and component-rules.yaml, in their order.
# A series has its values for each minute, or HEALTHY|FAULTY. The last value repeats, and 0+5 rises by 5 a minute.
- alert: KubeDeploymentReplicasMismatch
  series:
    - kube_deployment_spec_replicas 3
    - kube_deployment_status_replicas_available 2
    - kube_deployment_status_replicas_updated 1+1|3
- alert: KubeDeploymentGenerationMismatch
  series:
    - kube_deployment_metadata_generation 2
    - kube_deployment_status_observed_generation 2|1
- alert: KubeStatefulSetReplicasMismatch
  series:
    - kube_statefulset_replicas 3
    - kube_statefulset_status_replicas_ready 2
    - kube_statefulset_status_replicas_updated 1+1|3
- alert: KubeStatefulSetGenerationMismatch
  series:
    - kube_statefulset_metadata_generation 2
    - kube_statefulset_status_observed_generation 2|1
- alert: KubeDaemonSetNotScheduled
  series:
    - kube_daemonset_status_desired_number_scheduled 3
    - kube_daemonset_status_current_number_scheduled 3|2
- alert: KubeDaemonSetMisScheduled
  series:
    - kube_daemonset_status_number_misscheduled 0|1
- alert: KubeJobNotCompleted
  series:
    - kube_job_status_start_time -50000
    - kube_job_status_active 0|1
- alert: KubeHpaMaxedOut
  series:
    - kube_horizontalpodautoscaler_status_current_replicas 5
    - kube_horizontalpodautoscaler_spec_max_replicas 5
    - kube_horizontalpodautoscaler_spec_min_replicas 5|1
- alert: KubeHpaReplicasMismatch
  series:
    - kube_horizontalpodautoscaler_status_desired_replicas 2|4
    - kube_horizontalpodautoscaler_status_current_replicas 2
- alert: KubePdbNotEnoughHealthyPods
  series:
    - kube_poddisruptionbudget_status_desired_healthy 2
    - kube_poddisruptionbudget_status_current_healthy 0
    - kube_poddisruptionbudget_status_expected_pods 0|2
- alert: KubeQuotaAlmostFull
  series:
    - kube_resourcequota{type="hard"} 100
    - kube_resourcequota{type="used"} 100|95
- alert: KubeQuotaFullyUsed
  series:
    - kube_resourcequota{type="hard"} 100
    - kube_resourcequota{type="used"} 95|100
- alert: KubeQuotaExceeded
  series:
    - kube_resourcequota{type="hard"} 100
    - kube_resourcequota{type="used"} 100|101
- alert: KubeCPUOvercommit
  series:
    - kube_pod_container_resource_requests{resource="cpu"} 2|3
    - kube_pod_status_phase{phase="Running"} 1
    - kube_node_status_allocatable{resource="cpu",node="a"} 2
    - kube_node_status_allocatable{resource="cpu",node="b"} 4
- alert: KubeMemoryOvercommit
  series:
    - kube_pod_container_resource_requests{resource="memory"} 2|3
    - kube_pod_status_phase{phase="Running"} 1
    - kube_node_status_allocatable{resource="memory",node="a"} 2
    - kube_node_status_allocatable{resource="memory",node="b"} 4
- alert: KubeletTooManyPods
  series:
    - kubelet_running_pods 90|109
    - kube_node_status_allocatable{resource="pods"} 110
- alert: KubePersistentVolumeFillingUp
  series:
    - kubelet_volume_stats_available_bytes 200|200-1
    - kubelet_volume_stats_capacity_bytes 1000
- alert: KubePersistentVolumeErrors
  series:
    - kube_persistentvolume_status_phase{phase="Failed"} 0|1
- alert: NodeFilesystemSpaceFillingUp
  series:
    - node_filesystem_avail_bytes 140|140-1
    - node_filesystem_size_bytes 1000
- alert: NodeFilesystemSpaceFillingUp
  series:
    - node_filesystem_avail_bytes 140-0.2|140-1
    - node_filesystem_size_bytes 1000
- alert: NodeFilesystemFilesFillingUp
  series:
    - node_filesystem_files_free 140|140-1
    - node_filesystem_files 1000
- alert: NodeFilesystemFilesFillingUp
  series:
    - node_filesystem_files_free 140-0.2|140-1
    - node_filesystem_files 1000
- alert: NodeMemoryHighUtilization
  series:
    - node_memory_MemAvailable_bytes 20|5
    - node_memory_MemTotal_bytes 100
- alert: NodeMemoryMajorPagesFaults
  series:
    - node_vmstat_pgmajfault 0+600|0+60000
- alert: NodeCPUHighUsage
  series:
    - node_cpu_seconds_total{mode="idle"} 0+30|0+3
- alert: NodeSystemSaturation
  series:
    - node_load5 1|3
    - node_cpu_seconds_total{mode="idle",cpu="0"} 1
- alert: NodeDiskIOSaturation
  series:
    - node_disk_io_time_weighted_seconds_total 0+60|0+900
- alert: NodeNetworkReceiveErrs
  series:
    - node_network_receive_errs_total 0+1|0+50
    - node_network_receive_packets_total 0+1000
- alert: NodeNetworkTransmitErrs
  series:
    - node_network_transmit_errs_total 0+1|0+50
    - node_network_transmit_packets_total 0+1000
- alert: NodeNetworkInterfaceFlapping
  series:
    - node_network_carrier_down_changes_total{device="eth0"} 9|0+1
- alert: NodeBondingDegraded
  series:
    - node_bonding_slaves 2
    - node_bonding_active 2|1
- alert: NodeHighNumberConntrackEntriesUsed
  series:
    - node_nf_conntrack_entries 50|90
    - node_nf_conntrack_entries_limit 100
- alert: NodeFileDescriptorLimit
  series:
    - node_filefd_allocated 50|90
    - node_filefd_maximum 100
- alert: NodeFileDescriptorLimit
  series:
    - node_filefd_allocated 85|95
    - node_filefd_maximum 100
- alert: NodeClockSkewDetected
  series:
    - node_timex_offset_seconds 0.01|-0.3
- alert: NodeClockNotSynchronising
  series:
    - node_timex_maxerror_seconds 0.1|16
    - node_timex_sync_status 0
- alert: NodeRAIDDegraded
  series:
    - node_md_disks_required 2
    - node_md_disks{state="active"} 2|1
- alert: NodeRAIDDiskFailure
  series:
    - node_md_disks{state="failed"} 0|1
- alert: NodeSystemdServiceFailed
  series:
    - node_systemd_unit_state{state="failed"} 0|1
- alert: NodeTextFileCollectorScrapeError
  series:
    - node_textfile_scrape_error 0|1
- alert: KubeletClientCertificateExpiration
  series:
    - kubelet_certificate_manager_client_ttl_seconds 900000|90000
- alert: KubeletClientCertificateExpiration
  series:
    - kubelet_certificate_manager_client_ttl_seconds 90000|9000
- alert: KubeletClientCertificateRenewalErrors
  series:
    - kubelet_certificate_manager_client_expiration_renew_errors 3|0+1
- alert: KubeletServerCertificateExpiration
  series:
    - kubelet_certificate_manager_server_ttl_seconds 900000|90000
- alert: KubeletServerCertificateExpiration
  series:
    - kubelet_certificate_manager_server_ttl_seconds 90000|9000
- alert: KubeletServerCertificateRenewalErrors
  series:
    - kubelet_server_expiration_renew_errors 3|0+1
- alert: KubeletPlegDurationHigh
  series:
    - kubelet_pleg_relist_duration_seconds_sum 0+1|0+50
    - kubelet_pleg_relist_duration_seconds_count 0+10
- alert: KubeletPodStartUpLatencyHigh
  series:
    - kubelet_pod_start_sli_duration_seconds_sum 0+5|0+90
    - kubelet_pod_start_sli_duration_seconds_count 0+1
- alert: KubeNodeReadinessFlapping
  series:
    - kube_node_status_condition{condition="Ready",status="true"} 1,0,1|1,0,1,0,1,0,1
- alert: KubeNodeEviction
  series:
    - kubelet_evictions 2|0+1
- alert: KubeAPIDown
  series:
    - up{job="apiserver"} 0|1,0
    - up{job="signaldb-collector"} 1
- alert: KubeSchedulerDown
  series:
    - up{job="kube-scheduler"} 0|1,0
    - up{job="signaldb-collector"} 1
- alert: KubeControllerManagerDown
  series:
    - up{job="kube-controller-manager"} 0|1,0
    - up{job="signaldb-collector"} 1
- alert: KubeProxyDown
  series:
    - up{job="kube-proxy"} 0|1,0
    - up{job="signaldb-collector"} 1
- alert: KubeAPIErrorBudgetBurn
  series:
    - apiserver_request_total{code="500"} 0+5|0+20
    - apiserver_request_total{code="200"} 0+100
- alert: KubeAPIErrorBudgetBurn
  series:
    - apiserver_request_total{code="500"} 0+1|0+5
    - apiserver_request_total{code="200"} 0+100
- alert: KubeAPILatencyHigh
  series:
    - apiserver_request_sli_duration_seconds_sum{scope="resource"} 0+1|0+20
    - apiserver_request_sli_duration_seconds_count{scope="resource"} 0+10
- alert: KubeAPITerminatedRequests
  series:
    - apiserver_request_terminations_total 0+1|0+30
    - apiserver_request_total 0+100
- alert: KubeAggregatedAPIDown
  series:
    - aggregator_unavailable_apiservice 0|1
- alert: KubeClientCertificateExpiration
  series:
    - apiserver_client_certificate_expiration_seconds_bucket{le="604800"} 4|0+9
    - apiserver_client_certificate_expiration_seconds_bucket{le="+Inf"} 9+100
- alert: KubeClientCertificateExpiration
  series:
    - apiserver_client_certificate_expiration_seconds_bucket{le="86400"} 4|0+9
    - apiserver_client_certificate_expiration_seconds_bucket{le="+Inf"} 9+100
- alert: KubeClientErrors
  series:
    - rest_client_requests_total{code="503"} 0+1|0+20
    - rest_client_requests_total{code="200"} 0+100
- alert: KubeVersionMismatch
  series:
    - kubernetes_build_info{job="apiserver",minor="34+"} 1
    - kubernetes_build_info{job="kubelet",minor="34"} 1
    - kubernetes_build_info{job="kubelet",minor="33"} _|1
- alert: CoreDNSErrorsHigh
  series:
    - coredns_dns_responses_total{rcode="SERVFAIL"} 0+1|0+20
    - coredns_dns_responses_total{rcode="NOERROR"} 0+100
- alert: etcdNoLeader
  series:
    - etcd_server_has_leader 1|0
- alert: etcdHighNumberOfLeaderChanges
  series:
    - etcd_server_leader_changes_seen_total 9|0+1
- alert: etcdHighNumberOfFailedProposals
  series:
    - etcd_server_proposals_failed_total 0+1|0+100
- alert: etcdHighFsyncDurations
  series:
    - etcd_disk_wal_fsync_duration_seconds_sum 0+1|0+20
    - etcd_disk_wal_fsync_duration_seconds_count 0+100
- alert: etcdHighFsyncDurations
  series:
    - etcd_disk_wal_fsync_duration_seconds_sum 0+20|0+30
    - etcd_disk_wal_fsync_duration_seconds_count 0+100
- alert: etcdHighCommitDurations
  series:
    - etcd_disk_backend_commit_duration_seconds_sum 0+1|0+20
    - etcd_disk_backend_commit_duration_seconds_count 0+100
- alert: etcdDatabaseQuotaLowSpace
  series:
    - etcd_mvcc_db_total_size_in_bytes 50|95
    - etcd_server_quota_backend_bytes 100
- alert: AlertmanagerFailedReload
  series:
    - alertmanager_config_last_reload_successful 1|0
- alert: AlertmanagerMembersInconsistent
  series:
    - alertmanager_cluster_members{instance="a"} 2
    - alertmanager_cluster_members{instance="b"} 2|1
- alert: AlertmanagerConfigInconsistent
  series:
    - alertmanager_config_hash{instance="a"} 7
    - alertmanager_config_hash{instance="b"} 7|8
