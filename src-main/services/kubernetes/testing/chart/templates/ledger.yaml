# Like many charts, this one leaves the replicas to an autoscaler, the volumes to the cluster, and the data of a Secret
# to its application.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      containers:
        - name: api
          image: "example.com/api:{{ .Values.tag }}"
          env:
            - name: KEPT
              value: a
            # {{ if not .Values.dropsVariable }}
            - name: DROPPED
              value: b
            # {{ end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: api
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: api
  maxReplicas: 5
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector:
    app: api
  ports:
    - name: http
      port: {{ .Values.port | default 80 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  tag: "{{ .Values.tag }}"
---
apiVersion: v1
kind: Secret
metadata:
  name: signing
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  labels:
    version: "{{ .Values.tag }}"
spec:
  accessModes: [ReadWriteOnce]
  selector:
    matchLabels:
      for: "{{ .Release.Namespace }}-data"
  resources:
    requests:
      storage: 1Gi
---
# Without quotes, YAML reads this name as a number.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "2024"
  labels:
    version: "{{ .Values.tag }}"
spec:
  accessModes: [ReadWriteOnce]
  selector:
    matchLabels:
      for: "{{ .Release.Namespace }}-2024"
  resources:
    requests:
      storage: 1Gi
