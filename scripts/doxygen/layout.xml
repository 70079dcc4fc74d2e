<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- A shorter menu than the default, and descriptions before the lists of members. -->
<doxygenlayout version="1.0">
  <navindex>
    <tab type="mainpage" title="Overview"/>
    <tab type="pages" title="Guide" intro="The guide, the example programs, and pages about the project."/>
    <tab type="classlist" title="Classes"
         intro="Start with kafka::producer, kafka::consumer, kafka::share_consumer or kafka::admin. Their asynchronous versions are in kafka::async."/>
    <tab type="namespacelist" title="Namespaces" intro="The namespaces list the free functions, enumerations and type aliases."/>
    <tab type="concepts" title="Concepts"/>
    <tab type="filelist" title="Headers" intro="The public headers."/>
  </navindex>
  <class>
    <includes/>
    <detaileddescription title="Description"/>
    <inheritancegraph/>
    <memberdecl>
      <nestedclasses/><publictypes/><publicmethods/><publicstaticmethods/><publicattributes/><publicstaticattributes/>
      <protectedmethods/><protectedattributes/><friends/><membergroups/>
    </memberdecl>
    <memberdef>
      <typedefs/><enums/><constructors/><functions/><related/><variables/>
    </memberdef>
    <allmemberslink/>
  </class>
  <namespace>
    <detaileddescription title="Description"/>
    <memberdecl>
      <nestednamespaces/><classes/><concepts/><typedefs/><enums/><functions/><variables/>
    </memberdecl>
    <memberdef>
      <typedefs/><enums/><functions/><variables/>
    </memberdef>
  </namespace>
</doxygenlayout>
