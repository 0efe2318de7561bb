# One object of each kind that the API server does not create itself, in namespace `shop` where the kind has one.
# Policies and webhooks match an API group that does not exist, so they never run.
- {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: awkward, annotations: {a: "", b: "on", c: "1e3", d: "it's: #1", e: "2024-01-02", f: "1:30"}}
  binaryData: {bytes: AP8Q}
  data:
    __proto__: kept
    item10: "- dash"
    item9: "tab\there, 键 and 🙂"
    Item: " leading\nspace\n\n"
    script: "#!/bin/sh\n\necho 'a'  \"b\"\n"
    trailing: "a line that ends in a space \nand a second line that is long enough to be folded,  twice,  by the emitter of kubectl when it prints"
    prose: "A sentence that is long enough to be folded at column eighty, and that then continues for long enough to be folded a second time by kubectl."
    quoted: "[warning] a sentence in single quotes that's long enough to be folded at column eighty, isn't it"
    a-key-that-is-longer-than-one-hundred-and-twenty-eight-bytes-and-that-yaml-therefore-cannot-write-before-a-colon-on-the-same-line: x
- {apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: hunter2, empty: ""}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: app}, automountServiceAccountToken: false}
- apiVersion: v1
  kind: Pod
  metadata: {name: web}
  spec: &podSpec
    terminationGracePeriodSeconds: 0
    securityContext: {runAsUser: 0, supplementalGroups: [1, 2]}
    volumes: [{name: tmp, emptyDir: {}}, {name: settings, configMap: {name: awkward}}]
    containers:
      - name: web
        image: nginx
        envFrom: [{secretRef: {name: db}}]
        ports: [{name: http, containerPort: 80}]
        resources: {limits: {cpu: 1500m, memory: 1Gi}}
        livenessProbe: {httpGet: {port: http}}
        readinessProbe: {tcpSocket: {port: 80}}
- {apiVersion: v1, kind: PodTemplate, metadata: {name: web}, template: &template {metadata: {labels: {app: web}}, spec: *podSpec}}
- {apiVersion: v1, kind: ReplicationController, metadata: {name: web}, spec: {template: *template}}
- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, ports: [{port: 80, targetPort: http}]}}
- {apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: example.com}}
- {apiVersion: v1, kind: Endpoints, metadata: {name: web}, subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]}
- {apiVersion: v1, kind: Event, metadata: {name: old}, involvedObject: {namespace: shop}, reason: Pulled}
- {apiVersion: v1, kind: LimitRange, metadata: {name: limits}, spec: {limits: [{type: Container, max: {cpu: "2"}}]}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 0, selector: &selector {matchLabels: {app: web}}, template: *template}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web}, spec: {selector: *selector, template: *template}}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: web}, spec: {selector: *selector, template: *template}}
- {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {selector: *selector, template: *template, volumeClaimTemplates: [{metadata: {name: data}, spec: *claim}]}}
- {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: web}, revision: 1, data: {spec: {ratio: 0.00001, list: [[1], []]}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: once}, spec: &job {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: often}, spec: {schedule: "*/5 * * * *", jobTemplate: {spec: *job}}}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 50%, selector: {}}}
- {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: new}, eventTime: "2026-01-02T03:04:05.000678Z", regarding: {namespace: shop}, reportingController: example.com/a, reportingInstance: a, action: Pull, reason: Pulled, type: Normal}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: lock}, spec: {holderIdentity: "", renewTime: "2026-01-02T03:04:05.120000Z"}}
- {apiVersion: coordination.k8s.io/v1beta1, kind: LeaseCandidate, metadata: {name: one}, spec: {leaseName: other, binaryVersion: 1.34.0, emulationVersion: 1.34.0, strategy: example.com/manual}}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web}, addressType: IPv4}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: edge}, spec: {controller: example.com/edge}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web}, spec: {podSelector: {}, ingress: [{}, {ports: [{port: 80}]}]}}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: sandbox}, handler: runsc, overhead: {podFixed: {cpu: 250m}}}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: -5}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: disk.example.com}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: disk.example.com}, spec: {}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: control-1}, spec: {drivers: [{name: disk.example.com, nodeID: a}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: fast}, storageClassName: fast, capacity: 1Ti}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: disk}, spec: {attacher: disk.example.com, nodeName: control-1, source: {persistentVolumeName: disk}}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: gold}, driverName: disk.example.com, parameters: {iops: "500"}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {config: [{opaque: {driver: gpu.example.com, parameters: {mode: fast}}}]}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: gpu}, spec: &devices {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu}, spec: {spec: *devices}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: gpu}, spec: {driver: gpu.example.com, allNodes: true, pool: {name: a, resourceSliceCount: 1}, devices: [{name: a, attributes: {cores: {int: 0}}, capacity: {memory: {value: 8Gi}}}]}}
- {apiVersion: resource.k8s.io/v1alpha3, kind: DeviceTaintRule, metadata: {name: broken}, spec: {taint: {key: example.com/broken, effect: NoSchedule}}}
- {apiVersion: storagemigration.k8s.io/v1alpha1, kind: StorageVersionMigration, metadata: {name: secrets}, spec: {resource: {version: v1, resource: secrets}}}
- {apiVersion: internal.apiserver.k8s.io/v1alpha1, kind: StorageVersion, metadata: {name: example.com.things}, spec: {}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: hook}
  webhooks: &webhooks
    - name: hook.example.com
      sideEffects: None
      admissionReviewVersions: [v1]
      clientConfig: {service: {namespace: shop, name: none}}
      rules: &rules [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: hook}, webhooks: *webhooks}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: policy}, spec: {matchConstraints: {resourceRules: *rules}, validations: [{expression: "true"}]}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: policy}, spec: {policyName: policy, validationActions: [Deny]}}
- {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicy, metadata: {name: policy}, spec: {reinvocationPolicy: Never, matchConstraints: {resourceRules: *rules}, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{}"}}]}}
- {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicyBinding, metadata: {name: policy}, spec: {policyName: policy}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: quota}, spec: {hard: {pods: "10"}}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {kind: Widget, plural: widgets}
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
# The settings that both versions share are stored once. Without objects, the conversion webhook is never called.
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: gadgets.example.com}
  spec:
    group: example.com
    scope: Cluster
    names: {kind: Gadget, plural: gadgets}
    conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: shop, name: none}}}}
    versions:
      - {name: v1, served: false, storage: true, schema: &schema {openAPIV3Schema: {type: object}}, subresources: {status: {}}, additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .spec.size}]}
      - {name: v2, served: false, storage: false, schema: *schema, subresources: {status: {}}}
